import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it } from 'vitest';
import { fenceDeviceFact, proveDevice } from './device-fact.ts';

const fact = fenceDeviceFact({
  agent: 'fence_ipmilan',
  params: { ip: '192.0.2.21', password: 's3cret', odd: 'a\naction=off' },
});

it('a password travels in stdin alone, and no parameter can give another order', () => {
  expect(JSON.stringify(fact.ask)).not.toContain('s3cret');
  const stdin = fact.ask.stdin;
  const text = typeof stdin === 'object' && 'reveal' in stdin ? stdin.reveal() : '';
  expect(text).toBe('ip=192.0.2.21\npassword=s3cret\naction=status\n');
});

// As fence_ipmilan 4.16 answers ipmi_sim: in the same time and words.
it.each([
  ['on', 0, 450, ''],
  ['off', 2, 450, ''],
  ['refused', 1, 550, 'Failed: Unable to obtain correct plug status or plug is not available'],
  ['silent', 1, 20_000, 'Connection timed out'],
  ['no agent', 127, 3, ''],
])('%s', (state, exitCode, elapsedMs, output) => {
  const stderr = output === '' ? '' : `2026-12-18 16:00:00,000 ERROR: ${output}\n\n`;
  expect(fact.read({ exitCode, elapsedMs, stdout: '', stderr })).toEqual({ state, output, elapsedMs });
});

it('a device is proven by what it says of its node: one that takes a running node for off is another machine’s', () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'relais-fence-'));
  const agent = path.join(folder, 'fence_fake');
  const prove = (body: string, node: 'runs' | 'unknown'): readonly [number | null, string] => {
    writeFileSync(agent, `#!/bin/sh\n${body}\n`, { mode: 0o755 });
    const [program = '', ...args] = proveDevice({ agent: path.relative('/usr/sbin', agent), params: {} }, node).argv;
    const { status, stderr } = spawnSync(program, args, { encoding: 'utf8' });
    return [status, stderr];
  };
  try {
    expect(prove('exit 0', 'runs')).toEqual([0, '']);
    expect(prove('exit 2', 'unknown')).toEqual([0, '']);
    expect(prove('exit 2', 'runs')).toEqual([
      1,
      expect.stringMatching(/reports that the node is off, but the node runs/),
    ]);
    expect(prove('echo "wrong password"; exit 1', 'runs')).toEqual([1, expect.stringMatching(/^wrong.*\n.*refuses/)]);
    expect(prove('echo "unreachable: x"; exit 1', 'runs')).toEqual([
      1,
      expect.stringMatching(/There is no answer from/),
    ]);
  } finally {
    rmSync(folder, { recursive: true });
  }
});
