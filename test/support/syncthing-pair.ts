/** Two nodes on loopback, each with the real Syncthing and relais's programs around it, in folders of their own. */
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { request } from 'node:http';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { configurationXml } from '../../src/subjects/uploads/configuration-xml.ts';
import { apiSocket, stateFolder } from '../../src/subjects/uploads/copied-folder.ts';
import { deviceIdOf } from '../../src/subjects/uploads/device-id.ts';

const packageFolder = path.join(import.meta.dirname, '..', '..', 'src', 'node');

/** The id of the copied folder. Its path differs between the nodes. */
export const folderId = '/uploads';

export interface CopyingNode {
  readonly uploads: string;
  readonly state: string;
  /** Starts the programs as after a boot. */
  readonly boot: () => Promise<void>;
  /** Starts `flush`, too, until the next crash. */
  readonly startFlush: () => void;
  /** Ends or allows its connections to the other node. */
  readonly setLink: (state: 'pause' | 'resume') => Promise<void>;
  /** Kills them. Its checkpoint then says that files up to this moment are on the disk. */
  readonly crash: (flushedUntilMs?: number) => Promise<void>;
  /** Whether it has the service's address from its next boot on. */
  readonly setVisitors: (where: 'here' | 'elsewhere') => void;
  /** Notes that it has no file which the other node never had. */
  readonly markAsCopy: () => void;
  /** Copies the index, and returns the function that puts this copy back. */
  readonly saveIndex: () => () => void;
  /** Lets Syncthing announce all changes now. */
  readonly scan: () => Promise<void>;
  /** Name → content. */
  readonly files: (top?: string) => Record<string, string>;
  /** The files that `relais status` names as set aside, and those that `relais files restore` finds. */
  readonly aside: () => Record<string, string>;
  readonly versions: () => readonly string[];
  readonly hasCaughtUp: () => boolean;
  readonly log: () => string;
}

const startProgram = `import sys, time
from pathlib import Path
from relais.system import paths
from relais.uploads.boot import Boot
from relais.uploads.settings import read_settings
from relais.uploads.start import start_syncthing
paths.RUN_PREFIX = f"{Path(sys.argv[2]).parent}/run-"
start_syncthing(read_settings(Path(sys.argv[1]), Path(sys.argv[2])), Boot(sys.argv[3], float(sys.argv[4])))`;

/** Both nodes have this machine's name and addresses, so each is told its own. */
const commandProgram = `import os, sys, types
from pathlib import Path
from relais.uploads import boot, replication as program, settings
root = Path(sys.argv[3]).parent
os.uname = lambda: types.SimpleNamespace(nodename=root.name)
settings.Folder.has_visitors = lambda _: (root / "folders.json").stat().st_size > 0
name, began_at = sys.argv.pop(1).split()
program.current_boot = lambda: boot.Boot(name, float(began_at))
program.main()`;

/** Neither runs yet. @returns both nodes, and the function that ends and removes them */
export const syncthingPair = async (): Promise<readonly [CopyingNode, CopyingNode, () => Promise<void>]> => {
  const top = mkdtempSync(path.join(tmpdir(), 'relais-pair-'));
  const port = await freePort();
  const peers = ['one', 'two'].map((name, index) => ({ name, addresses: [`127.0.0.${index + 1}`] }));
  const deviceIds = new Map(peers.map(({ name }) => [name, makeKey(path.join(top, name, 'state'))]));
  const [one, two] = peers.map(({ name }) => {
    const root = path.join(top, name);
    const folders = [{ path: folderId, program: { user: 'test' } }];
    const text = configurationXml({ user: 'test', node: name, port, folders, peers, deviceIds })
      .replace(`path="${folderId}"`, `path="${root}/uploads"`)
      .replace(`/versions${folderId}`, `/versions${root}/uploads`)
      .replaceAll(`${stateFolder}/test`, `${root}/state`)
      .replace(apiSocket('test'), `${root}/api.sock`);
    writeFileSync(path.join(root, 'test.xml'), text);
    mkdirSync(path.join(root, 'uploads'));
    return nodeAt(root);
  }) as [CopyingNode, CopyingNode];
  const remove = async (): Promise<void> => {
    await Promise.all([one.crash(), two.crash()]);
    rmSync(top, { recursive: true, maxRetries: 5 });
  };
  return [one, two, remove];
};

const freePort = async (): Promise<number> => {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as { port: number };
  await once(server.close(), 'close');
  return port;
};

const makeKey = (home: string): string => {
  mkdirSync(home, { recursive: true });
  execFileSync('syncthing', ['generate', `--home=${home}`, '--no-default-folder', '--skip-port-probing'], {
    env: { PATH: process.env.PATH, HOME: home },
    stdio: 'pipe',
  });
  return deviceIdOf(readFileSync(path.join(home, 'cert.pem'), 'utf8')) ?? '';
};

const nodeAt = (root: string): CopyingNode => {
  const [uploads, state] = [path.join(root, 'uploads'), path.join(root, 'state')];
  const env = { PATH: process.env.PATH, HOME: state, PYTHONPATH: packageFolder };
  let running: ChildProcess | undefined;
  let boots = 0;
  let log = '';
  let hasVisitors = false;
  const files = (top = uploads): Record<string, string> =>
    Object.fromEntries(
      (existsSync(top) ? readdirSync(top, { recursive: true, withFileTypes: true }) : [])
        .map((entry) => [entry, path.relative(top, path.join(entry.parentPath, entry.name))] as const)
        .filter(([entry, name]) => entry.isFile() && !/^\.st|\.syncthing\./.test(name))
        .map(([, name]) => [name, readFileSync(path.join(top, name), 'utf8')]),
    );
  let flush: ChildProcess | undefined;
  let bootedAt = 0;
  const run = (verb: string, ...more: readonly string[]): ChildProcess => {
    const words = [`boot-${boots} ${bootedAt}`, verb, path.join(root, 'test.xml'), ...more];
    const child = spawn('python3', ['-B', '-c', commandProgram, ...words], { env: { ...env, STATE_DIRECTORY: state } });
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (text: Buffer) => (log += text));
    return child;
  };
  const post = async (what: string): Promise<void> => {
    const asked = request({
      socketPath: path.join(root, 'api.sock'),
      method: 'POST',
      path: `/rest/${what}`,
      headers: { 'X-API-Key': 'relais' },
    }).end();
    const [answer] = await once(asked, 'response');
    await once(answer.resume(), 'end');
  };
  writeFileSync(path.join(root, 'folders.json'), '');
  return {
    startFlush: () => {
      flush = run('flush');
    },
    markAsCopy: () => writeFileSync(path.join(root, `run-only-copy${uploads.replaceAll('/', ':')}`), ''),
    setLink: (wanted) => post(`system/${wanted}`),
    uploads,
    state,
    files,
    boot: async () => {
      // The times of files advance in steps.
      await sleep(30);
      boots += 1;
      bootedAt = Date.now() / 1000 - 0.01;
      rmSync(path.join(root, 'api.sock'), { force: true });
      const words = [path.join(root, 'test.xml'), state, `boot-${boots}`, String(bootedAt)];
      running = spawn('python3', ['-B', '-c', startProgram, ...words], {
        env: { ...env, STNOUPGRADE: '1', STNODEFAULTFOLDER: '1', STHASHING: 'standard', STMONITORED: 'yes' },
        detached: true,
      });
      for (const stream of [running.stdout, running.stderr]) stream?.on('data', (text: Buffer) => (log += text));
      while (!existsSync(path.join(root, 'api.sock'))) {
        if (running.exitCode !== null) throw new Error(`Syncthing did not start: ${log}`);
        await sleep(100);
      }
    },
    crash: async (flushedUntilMs = Number.POSITIVE_INFINITY) => {
      flush?.kill('SIGKILL');
      if (running?.pid === undefined) return;
      const closed = running.exitCode === null ? once(running, 'close') : undefined;
      if (closed !== undefined) process.kill(-running.pid, 'SIGKILL');
      running = undefined;
      await closed;
      const write = `import sys, pathlib, relais.uploads.checkpoint as c
c.write_checkpoint(pathlib.Path(sys.argv[1]), sys.argv[2], c.Checkpoint(float(sys.argv[3]), (), sys.argv[4] == "true"))`;
      const words = [state, `boot-${boots}`, String(flushedUntilMs / 1000), String(hasVisitors)];
      execFileSync('python3', ['-B', '-c', write, ...words], { env });
    },
    setVisitors: (where) => {
      hasVisitors = where === 'here';
      writeFileSync(
        path.join(root, 'folders.json'),
        hasVisitors ? JSON.stringify([{ path: uploads, address: '127.0.0.1', except: [] }]) : '',
      );
    },
    saveIndex: () => {
      const index = path.join(state, readdirSync(state).find((name) => name.startsWith('index-')) ?? 'index');
      const saved = mkdtempSync(path.join(root, 'index-'));
      cpSync(index, saved, { recursive: true });
      return () => {
        rmSync(index, { recursive: true });
        cpSync(saved, index, { recursive: true });
      };
    },
    scan: () => post('db/scan'),
    aside: () =>
      Object.fromEntries(
        Object.entries(files(path.join(state, 'kept'))).map(([name, text]) => [name.split('/uploads/')[1], text]),
      ),
    versions: () => Object.values(files(path.join(state, 'versions'))),
    hasCaughtUp: () => !existsSync(path.join(state, 'behind')),
    log: () => log,
  };
};
