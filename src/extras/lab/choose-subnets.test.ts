import { createServer } from 'node:net';
import { expect, it } from 'vitest';
import { printSubnet } from '../../net/ip.ts';
import { packageServers } from './apt-sources.ts';
import { chooseSubnets, ofPackageServers, ofResolvers, ofSessions } from './choose-subnets.ts';
import { hasSshd } from './raise-lab.ts';

const printed = (taken: ReturnType<typeof ofResolvers>): readonly string[] =>
  taken.map(({ subnet }) => printSubnet(subnet));

it('keeps the networks for this machine from which somebody is logged in', () => {
  const connections = `0  0        10.213.0.1:36602  10.213.0.254:22 users:(("ssh",pid=24514,fd=3))
0  0        192.0.2.2:22  198.51.100.7:50122 users:(("sshd-session",pid=1,fd=3),("sshd-session",pid=2,fd=3))
0  0  [::ffff:192.0.2.2]:22  [::ffff:198.51.100.8]:50123 users:(("sshd",pid=1,fd=3))
0  0  [2001:db8::2]:22  [2001:db8::7]:50124 users:(("sshd",pid=1,fd=3))\n`;
  expect(printed(ofSessions(connections, '203.0.113.9 50125 192.0.2.2 22'))).toEqual([
    '203.0.113.9/32',
    '198.51.100.7/32',
    '198.51.100.8/32',
  ]);
  expect(ofSessions('')).toEqual([]);
});

it('keeps those of its resolvers', () => {
  const text =
    'search example.org\nnameserver 127.0.0.53\n#nameserver 192.0.2.1\nnameserver 10.255.255.53\nnameserver fe80::1%eth0\n';
  expect(printed(ofResolvers(text))).toEqual(['10.255.255.53/32']);
});

it('refuses a lab that would hide a mirror or a proxy of apt', async () => {
  const names = packageServers({
    sources: 'deb [trusted=yes] http://mirror.test/debian trixie main\ndeb http://gone.test/debian trixie main\n',
    aptConf: 'Acquire::http::Proxy "http://apt:secret@proxy.test:3142/";\nAcquire::https::Proxy "DIRECT";\n',
  });
  expect(names).toEqual(['gone.test', 'mirror.test', 'proxy.test']);
  const known = new Map([
    ['mirror.test', ['198.51.100.80']],
    ['proxy.test', ['127.0.0.1', '192.0.2.9']],
  ]);
  const taken = await ofPackageServers(names, async (name) => known.get(name) ?? Promise.reject(new Error(name)));
  expect(printed(taken)).toEqual(['198.51.100.80/32', '192.0.2.9/32']);
  const plan = { name: 'shop', debian: '13', hosts: [{ name: 'one', addresses: ['198.51.100.11'] }] } as const;
  expect(() => chooseSubnets(plan, taken)).toThrow('198.51.100.80: apt gets its packages from mirror.test');
});

it.each([
  ['SSH-2.0-OpenSSH_10.0\r\n', true],
  ['HTTP/1.1 400 Bad Request\r\n', false],
  ['', false],
])('takes for a machine what greets as sshd does: %j', async (greeting, answer) => {
  const server = createServer((socket) => socket.end(greeting));
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as { port: number };
  expect(await hasSshd('127.0.0.1', port)).toBe(answer);
  server.close();
});
