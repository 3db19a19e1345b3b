import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { fenceDevicesIn } from './devices-in-file.ts';
import { ipmiAgent } from './ipmi-agent.ts';

const folder = mkdtempSync(path.join(tmpdir(), 'relais-ipmi-'));
afterAll(() => rmSync(folder, { recursive: true }));

const password = 'p"w\\ $x=';

/** Answers as ipmitool 1.8.19 does. A board that is `deaf` takes orders and does nothing; one that is `gone` answers nothing after one. */
const ipmitool = `#!/bin/sh
cd "\${0%/*}"
echo "$*" >>asked
for order; do :; done
if [ "$IPMITOOL_PASSWORD" != "$(cat password)" ] || [ "$(cat power)" = gone ]; then
  echo 'Error: Unable to establish IPMI v2 / RMCP+ session' >&2
  exit 1
fi
case $order:$BOARD in
  status:*) echo "Chassis Power is $(cat power)" ;;
  *:deaf) ;;
  *:gone) echo gone >power ;;
  *) echo "$order" >power ;;
esac
`;

const run = (action: string, power: string, board = 'ok', given = password) => {
  const files = { ipmitool, fence_ipmi: ipmiAgent, password, power, asked: '' };
  for (const [name, text] of Object.entries(files)) writeFileSync(path.join(folder, name), text, { mode: 0o755 });
  const { status, stderr } = spawnSync(path.join(folder, 'fence_ipmi'), {
    input: `ip=192.0.2.21\nusername=h a\npassword=${given}\npower_timeout=1\nnodename=one\naction=${action}\n`,
    env: { PATH: `${folder}:${process.env.PATH}`, BOARD: board },
    encoding: 'utf8',
  });
  const read = (name: string): string => readFileSync(path.join(folder, name), 'utf8').trim();
  return { status, stderr, power: read('power'), asked: read('asked') };
};

it.each([
  ['off', 'on', 0, 'off'],
  ['off', 'off', 0, 'off'],
  ['on', 'off', 0, 'on'],
  ['reboot', 'on', 0, 'on'],
  ['status', 'on', 0, 'on'],
  ['status', 'off', 2, 'off'],
  ['monitor', 'off', 0, 'off'],
])('%s of a machine that is %s', (action, before, status, power) => {
  expect(run(action, before)).toMatchObject({ status, power });
});

it('gives the password to ipmitool in its environment alone', () => {
  expect(run('status', 'on').asked).toBe(
    '-I lanplus -H 192.0.2.21 -p 623 -E -L administrator -U h a chassis power status',
  );
});

it.each([
  ['does nothing', 'deaf', password, 'is not off'],
  ['answers nothing after the order', 'gone', password, 'is not off'],
  ['has another password', 'ok', 'wrong', 'Unable to establish'],
])('reports no success where the BMC %s', (_, board, given, words) => {
  expect(run('off', 'on', board, given)).toMatchObject({ status: 1, stderr: expect.stringContaining(words) });
});

it.each([
  [{ username: 'ha', cipher: '3', pcmk_delay_max: '5s' }, 'fence_ipmi'],
  [{ lanplus: '0' }, 'fence_ipmilan'],
  [{ hexadecimal_kg: '00' }, 'fence_ipmilan'],
  [{ power_wait: '1.5' }, 'fence_ipmilan'],
])('a device with %j has the agent %s', (fields, agent) => {
  expect(fenceDevicesIn({ one: { ipmi: '192.0.2.21', ...fields } })).toMatchObject([{ agent }]);
});
