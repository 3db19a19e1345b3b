/**
 * Two MariaDB with relais's configuration and programs, and a plain one, without systemd and Pacemaker: they start within a minute.
 * Each is a container. They share a loopback interface, and have no other network.
 */
import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { afterAll, beforeAll } from 'vitest';
import { installPackage } from '../../src/command/node-package.ts';
import type { ClusterConfig } from '../../src/config/cluster-config.ts';
import { chooseEngine } from '../../src/extras/lab/choose-engine.ts';
import { machineRights } from '../../src/extras/lab/engines/machine-rights.ts';
import { ensureImage } from '../../src/extras/lab/image.ts';
import type { DebianRelease } from '../../src/extras/lab/lab.ts';
import { makeKeys } from '../../src/subjects/database/mariadb/changes.ts';
import { keysFolder } from '../../src/subjects/database/mariadb/configuration.ts';
import { nodeElements, packages } from '../../src/subjects/database/mariadb/elements.ts';

export type Server = 'plain' | 'one' | 'two';

interface Ended {
  readonly exitCode: number;
  readonly stdout: string;
  readonly stderr: string;
}

interface Servers {
  /** Runs a script of sh as root, whatever its exit code is. */
  readonly tryOn: (server: Server, script: string, input?: string) => Promise<Ended>;
  /** Like `tryOn`, but it has to succeed. @returns its output, trimmed */
  readonly on: (server: Server, script: string, input?: string) => Promise<string>;
  /** Runs statements, after the server has applied all that the other node has committed. */
  readonly sql: (server: Server, statements: string) => Promise<string>;
  /** Runs the watcher of both nodes during the work. Each hears that the other one accepts writes. */
  readonly watchWhile: (work: () => Promise<void>) => Promise<void>;
}

const servers = ['plain', 'one', 'two'] as const;

/** `one` has the service's address, and `two` a binary log. */
const configOf = (server: Server): ClusterConfig =>
  ({
    cluster: 'shop',
    nodes: ['one', 'two'].map((name, at) => ({ name, address: `127.0.0.${at + 2}` })),
    backups: server === 'two' ? {} : undefined,
    failover: { profile: 'patient' },
    services: [{ address: { ip: server === 'one' ? '127.0.0.1' : '192.0.2.1' }, databases: [{ engine: 'mariadb' }] }],
  }) as unknown as ClusterConfig;

const start = (server: Server): string => `install -d -o mysql /run/mysqld
setsid -f setpriv --reuid=mysql --regid=mysql --clear-groups mariadbd --port=${3306 + servers.indexOf(server)} \
  ${server === 'one' ? '--wsrep-new-cluster' : ''} >/var/log/mariadbd.log 2>&1
for turn in $(seq 300); do mariadb -e 'CREATE DATABASE IF NOT EXISTS relais' 2>/dev/null && exit; sleep 1; done
tail -n 30 /var/log/mariadbd.log; exit 1`;

const startWatcher = `mkdir -p /tmp/bin /var/lib/relais; echo none >/run/relais-database.started
printf '%s\\n' '#!/bin/sh' 'echo host=\\"other\\" value=\\"1\\"' >/tmp/bin/attrd_updater; chmod +x /tmp/bin/*; rm -f /run/relais-database.json
PATH=/tmp/bin:$PATH setsid /usr/local/lib/relais/database watch >/var/log/watch.log 2>&1 & echo $!
until grep -qs ready /run/relais-database.json; do sleep 0.2; done`;

/** With RELAIS_KEEP_LAB=WORD, the containers stay, and are used again with the current programs. */
const kept = process.env.RELAIS_KEEP_LAB;

/** Starts them before the tests of the describe block that it is called in, and removes them afterwards. */
export const galeraServers = (debian: DebianRelease): Servers => {
  const prefix = `${kept ?? `test-${randomBytes(3).toString('hex')}`}-sql${debian}`;
  let tool = 'podman';
  const run = (words: readonly string[], input = ''): Promise<Ended> =>
    new Promise((resolve) => {
      const { stdin } = execFile(tool, words, { maxBuffer: 1 << 28 }, (error, stdout, stderr) =>
        resolve({ exitCode: error === null ? 0 : Number(error.code ?? 1), stdout, stderr }),
      );
      stdin?.on('error', () => {}).end(input);
    });
  const outputOf = ({ exitCode, stdout, stderr }: Ended): string => {
    if (exitCode !== 0) throw new Error(`Exit code ${exitCode}: ${stdout}${stderr}`);
    return stdout.trim();
  };
  const tryOn: Servers['tryOn'] = (server, script, input) =>
    run(['exec', '-i', `${prefix}-${server}`, 'sh', '-c', script], input);
  const on: Servers['on'] = (...all) => tryOn(...all).then(outputOf);

  const install = async (server: Server): Promise<void> => {
    const config = configOf(server);
    const node = config.nodes[server === 'two' ? 1 : 0];
    const wanted = server === 'plain' ? /^\/usr\// : /^(?!\/etc\/systemd)/;
    const { argv, stdin } = installPackage();
    outputOf(await run(['exec', '-i', `${prefix}-${server}`, ...argv], String(stdin)));
    for (const each of node === undefined ? [] : nodeElements(config, node, config.place)) {
      if (each.kind !== 'file' || !wanted.test(each.path)) continue;
      const text = String(each.content).replace('ssl://0.0.0.0', `ssl://${node?.address}`);
      await on(server, `cat >/tmp/file && install -D -m ${each.mode.toString(8)} /tmp/file ${each.path}`, text);
    }
  };

  beforeAll(async () => {
    const engine = await chooseEngine(() => {});
    tool = engine.kind;
    const isThere = (await tryOn('two', 'mariadb -e "DO 1"')).exitCode === 0;
    if (isThere) return void (await Promise.all(servers.map(install)));
    const clients = ['php-cli', 'php-mysql', 'python3', 'sysbench'];
    const image = await ensureImage(engine, debian, [...packages, ...clients], () => {});
    const limits = (await machineRights()).filter((word, at, all) => [word, all[at - 1]].includes('--ulimit'));
    const keys = keysFolder(configOf('one'));
    for (const server of servers) {
      const network = server === 'plain' ? 'none' : `container:${prefix}-plain`;
      const options = ['--name', `${prefix}-${server}`, '--network', network, '--stop-signal', 'KILL', ...limits];
      const reap = '$SIG{CHLD} = "IGNORE"; sleep while 1';
      outputOf(await run(['run', '--detach', ...options, '--entrypoint', 'perl', image, '-e', reap]));
      await install(server);
      if (server === 'one') await on(server, `sh -s ${keys} && chmod -R a+rX /etc/relais`, makeKeys);
      if (server === 'two') await on(server, 'base64 -d | tar -xC /', await on('one', `tar -c ${keys} | base64`));
      await on(server, start(server));
    }
  });
  afterAll(async () => {
    for (const server of kept ? [] : servers.toReversed()) await run(['rm', '--force', `${prefix}-${server}`]);
  });
  return {
    tryOn,
    on,
    sql: (server, statements) =>
      on(server, 'mariadb -NB --default-character-set=utf8mb4', `SET wsrep_sync_wait = 15;\n${statements}`),
    watchWhile: async (work) => {
      const nodes = ['one', 'two'] as const;
      const pids = await Promise.all(nodes.map((node) => on(node, startWatcher)));
      try {
        await work();
      } finally {
        await Promise.all(nodes.map((node, at) => on(node, `kill -9 -${pids[at]}; rm -f /run/relais-database.json`)));
      }
    },
  };
};
