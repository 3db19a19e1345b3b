/** An address moves live while visitors are half-way through a request: those that began with the former holder end there. */
import { execFileSync, spawn } from 'node:child_process';
import { appendFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { putAgent } from '../../../test/support/put-agent.ts';
import { realHostsImpossible } from '../../extras/lab/choose-engine.ts';

const impossible = await realHostsImpossible();
if (impossible !== undefined) process.stderr.write(`left out: ${impossible}\n`);

/** Answers with the first letter of its name, 300 kB of it, 100 ms after the last word of a request. */
const server = `require('node:net').createServer({ allowHalfOpen: true }, (socket) => {
  socket.on('error', () => {});
  socket.on('data', (data) => { if (String(data).endsWith('END')) setTimeout(() => socket.end(process.argv[1][0].repeat(300000)), 100); });
}).listen(80, () => console.log('ready')); process.stdin.resume().on('end', () => process.exit());`;

/** A visitor every 10 ms until its input ends; each says its request in three parts. Prints whom they heard to the end, or the error. */
const visitors = `const net = require('node:net'); const heard = {}; let open = 0; let isOver = false;
const done = (what) => { heard[what] = (heard[what] ?? 0) + 1; open -= 1; if (isOver && open === 0) { console.log(JSON.stringify(heard)); process.exit(); } };
const visit = () => {
  open += 1;
  const socket = net.connect(80, process.argv[2]); let text = '';
  socket.setTimeout(8000, () => socket.destroy(new Error('silence')));
  socket.on('data', (data) => { text += data; });
  socket.on('error', (error) => { text = error.code ?? error.message; });
  socket.on('close', () => done(text.length === 300000 ? text[0] : text.slice(0, 40)));
  const say = ([part, ...more]) => { if (part && !socket.destroyed) { socket.write(part); setTimeout(say, 100, more); } };
  say(['GET', ' / ', 'END']);
};
const timer = setInterval(visit, 10); process.stdin.resume().on('end', () => { isOver = true; clearInterval(timer); visit(); });
console.log('ready');`;

/** Keeps connections open as Apache does: until nobody has used them for 5 s, or until the file of the agent is there. */
const keepingServer = `const closing = process.argv[2] + '/relais-closing';
const server = require('node:http').createServer((request, response) => {
  request.resume().on('end', () => setTimeout(() => {
    if (require('node:fs').existsSync(closing)) response.setHeader('Connection', 'close');
    response.end(process.argv[1][0]);
  }, 100));
});
server.keepAliveTimeout = 5000;
server.listen(80, () => console.log('ready')); process.stdin.resume().on('end', () => process.exit());`;

/** An author who sends one text after the other on one connection, and a new one only where the server has closed it. */
const author = `const { Agent, request } = require('node:http'); const heard = {}; let isOver = false;
const agent = new Agent({ keepAlive: true, maxSockets: 1 });
const done = (what) => {
  heard[what] = (heard[what] ?? 0) + 1;
  if (isOver) { console.log(JSON.stringify(heard)); process.exit(); }
  setTimeout(send, 300);
};
const send = () => request({ agent, host: process.argv[2], method: 'POST' }, (response) => {
  let text = ''; response.on('data', (data) => { text += data; }).on('end', () => done(text));
}).on('error', (error) => done(error.code)).end('text');
process.stdin.resume().on('end', () => { isOver = true; }); send(); console.log('ready');`;

describe.skipIf(impossible !== undefined)('an address that moves live', () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'relais-moving-'));
  const space = (name: string): string => `${path.basename(folder)}-${name}`;
  const ip = (...words: readonly string[]): string => execFileSync('ip', words, { encoding: 'utf8' });

  beforeAll(() => {
    ip('netns', 'add', space('switch'));
    ip('-n', space('switch'), 'link', 'add', 'br0', 'up', 'type', 'bridge');
    for (const [index, name] of ['visitor', 'one', 'two'].entries()) {
      ip('netns', 'add', space(name));
      ip('-n', space('switch'), 'link', 'add', name, 'type', 'veth', 'peer', 'name', 'eth0', 'netns', space(name));
      ip('-n', space('switch'), 'link', 'set', name, 'master', 'br0', 'up');
      ip('-n', space(name), 'link', 'set', 'eth0', 'up');
      ip('-n', space(name), 'address', 'add', `192.0.2.${index + 1}/24`, 'dev', 'eth0');
      ip('-n', space(name), 'address', 'add', `2001:db8::${index + 1}/64`, 'dev', 'eth0', 'nodad');
      mkdirSync(path.join(folder, name));
    }
    // These nodes have one /run.
    putAgent(folder, 'address', (text) => text.replaceAll(/(closing|arriving)=\/run\//g, '$1=$state/'));
    writeFileSync(path.join(folder, 'systemctl'), '#!/bin/sh\nexit 1\n', { mode: 0o755 });
    // As with Pacemaker, a move has arrived after migrate_from. Before that, the former node must still answer ARP.
    const arrivals = `#!/bin/sh\ncat '${folder}/arrivals' '${folder}/unfinished'\n`;
    writeFileSync(path.join(folder, 'cibadmin'), arrivals, { mode: 0o755 });
  });
  afterAll(() => {
    for (const name of ['visitor', 'one', 'two', 'switch']) ip('netns', 'delete', space(name));
    rmSync(folder, { recursive: true });
  });

  const run = (name: string, action: string, [address, prefix]: readonly [string, string]): void => {
    execFileSync('ip', ['netns', 'exec', space(name), path.join(folder, 'address'), action], {
      env: {
        PATH: `${folder}:${process.env.PATH ?? ''}`,
        HA_RSCTMP: path.join(folder, name),
        OCF_RESOURCE_INSTANCE: 'web-ip',
        OCF_RESKEY_ip: address,
        OCF_RESKEY_cidr_netmask: prefix,
        OCF_RESKEY_CRM_meta_interval: '2000',
      },
    });
    if (action === 'migrate_to' || action === 'stop') writeFileSync(path.join(folder, 'unfinished'), action);
    if (action === 'migrate_from') appendFileSync(path.join(folder, 'arrivals'), ` transition-key="${Date.now()}"\n`);
  };
  /** @returns once it has printed its first line; what it prints after that */
  const start = async (
    name: string,
    program: string,
    ...words: readonly string[]
  ): Promise<{ readonly end: () => Promise<string> }> => {
    const child = spawn('ip', ['netns', 'exec', space(name), process.execPath, '-e', program, name, ...words], {
      stdio: ['pipe', 'pipe', 'inherit'],
    });
    // Also after a failure: the next test needs the port.
    onTestFinished(() => void child.kill('SIGKILL'));
    let printed = '';
    const rest = new Promise<string>((resolve) => child.on('close', () => resolve(printed.replace('ready\n', ''))));
    await new Promise<void>((resolve) => {
      child.stdout.on('data', (data) => {
        printed += String(data);
        resolve();
      });
    });
    return {
      end: () => {
        child.stdin.end();
        return rest;
      },
    };
  };

  it.each([
    ['192.0.2.10', '24', 'last'],
    ['2001:db8::10', '64', 'last'],
    ['192.0.2.11', '24', 'first'],
    ['2001:db8::11', '64', 'first'],
  ] as const)('breaks no request to %s/%s if it moves %s, and leaves no rule behind', async (host, prefix, when) => {
    const address = [host, prefix] as const;
    const lifetime = (): string => ip('-n', space('two'), 'address', 'show', 'to', host);
    run('one', 'start', address);
    const servers = await Promise.all([start('one', server), start('two', server)]);
    const { end } = await start('visitor', visitors, address[0]);
    await new Promise((resolve) => setTimeout(resolve, 800));
    run('one', 'migrate_to', address);
    run('two', when === 'first' ? 'admit' : 'migrate_from', address);
    // What send_arp tells the network, where the machine has it.
    const mac = /ether (\S+)/.exec(ip('-n', space('two'), 'link', 'show', 'eth0'))?.[1] ?? '';
    ip('-n', space('visitor'), 'neighbour', 'replace', address[0], 'lladdr', mac, 'dev', 'eth0');
    if (when === 'first') {
      run('one', 'hush', address);
      expect(lifetime()).toMatch(/valid_lft \d+sec preferred_lft 0sec/);
      run('two', 'migrate_from', address);
    }
    expect(lifetime()).toMatch(host.includes(':') ? /forever preferred_lft 0/ : /forever preferred_lft forever/);
    run('two', 'monitor', address);
    expect(ip('netns', 'exec', space('two'), 'nft', 'list', 'tables'), 'before the stop').toContain('netdev');
    run('one', 'stop', address);
    run('two', 'monitor', address);
    const heard: Record<string, number> = JSON.parse(await end());
    expect(Object.keys(heard).toSorted()).toEqual(['o', 't']);
    const rules = execFileSync('ip', ['netns', 'exec', space('two'), 'nft', 'list', 'ruleset'], { encoding: 'utf8' });
    expect(rules).toBe('');
    for (const node of ['one', 'two'])
      expect(ip('-n', space(node), '-6', 'route', 'show', '2001:db8::/64'), 'its own network').toMatch(
        / metric 256 pref medium\n$/,
      );
    await Promise.all(servers.map(async ({ end: stop }) => stop()));
  });

  it('lets visitors try again between a stop and a start, although both nodes are routers', async () => {
    const address = ['192.0.2.30', '24'] as const;
    const remember = (name: string, holder: string): void => {
      const mac = /ether (\S+)/.exec(ip('-n', space(holder), 'link', 'show', 'eth0'))?.[1] ?? '';
      ip('-n', space(name), 'neighbour', 'replace', address[0], 'lladdr', mac, 'dev', 'eth0');
    };
    for (const name of ['one', 'two'])
      ip('netns', 'exec', space(name), 'sh', '-c', 'echo 1 >/proc/sys/net/ipv4/ip_forward');
    run('one', 'start', address);
    const next = await start('two', server);
    // As after a live move in each direction.
    remember('one', 'two');
    remember('two', 'one');
    remember('visitor', 'one');
    run('one', 'stop', address);
    const { end } = await start('visitor', visitors, address[0]);
    await new Promise((resolve) => setTimeout(resolve, 1500));
    run('two', 'start', address);
    remember('visitor', 'two');
    expect(Object.keys(JSON.parse(await end()))).toEqual(['t']);
    await next.end();
  });

  it('cuts off no request on a connection that stays open', async () => {
    const address = ['192.0.2.20', '24'] as const;
    const names = ['one', 'two'] as const;
    run('one', 'start', address);
    const servers = await Promise.all(names.map((name) => start(name, keepingServer, path.join(folder, name))));
    const { end } = await start('visitor', author, address[0]);
    for (const [from, to] of [names, names.toReversed(), names, names.toReversed()] as const) {
      if (from === undefined || to === undefined) continue;
      await new Promise((resolve) => setTimeout(resolve, 1000));
      run(from, 'migrate_to', address);
      run(to, 'migrate_from', address);
      const mac = /ether (\S+)/.exec(ip('-n', space(to), 'link', 'show', 'eth0'))?.[1] ?? '';
      ip('-n', space('visitor'), 'neighbour', 'replace', address[0], 'lladdr', mac, 'dev', 'eth0');
      run(from, 'stop', address);
      run(to, 'monitor', address);
    }
    expect(Object.keys(JSON.parse(await end())).toSorted()).toEqual(['o', 't']);
    await Promise.all(servers.map(async ({ end: stop }) => stop()));
  });
});
