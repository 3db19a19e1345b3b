import { spawn } from 'node:child_process';
import { describe, expect, it } from 'vitest';

const programFor = (question: string): string => `
  const { openCliContext } = await import('${new URL('open-cli-context.ts', import.meta.url).href}');
  const { askSecret, askYes } = await import('${new URL('ask-yes.ts', import.meta.url).href}');
  const face = openCliContext(process);
  const answer = await ${question}('Go on?', face);
  console.log(answer ? 'it goes on' : face.signal.aborted ? 'it was interrupted' : 'it does not go on');
  process.exit(0);`;

/** In a terminal that script(1) makes: what is seen there when somebody types `keys` at the question. */
const typed = (keys: string, question: 'askYes' | 'askSecret' = 'askYes'): Promise<string> =>
  new Promise((resolve, reject) => {
    const child = spawn(
      'script',
      ['-qec', 'stty cols 80 rows 24; "$NODE" --input-type=module --eval "$PROGRAM"', '/dev/null'],
      {
        env: { ...process.env, SHELL: '/bin/sh', NODE: process.execPath, PROGRAM: programFor(question) },
        stdio: ['pipe', 'pipe', 'inherit'],
      },
    );
    let seen = '';
    child.stdout.on('data', (chunk: Buffer) => {
      const before = seen;
      seen += chunk.toString();
      if (seen.includes('Go on?') && !before.includes('Go on?')) child.stdin.write(keys);
    });
    child.on('error', reject);
    child.on('close', () => resolve(seen));
  });

describe('a question at the terminal', () => {
  it.concurrent.each([
    ['y', 'y\n', 'it goes on'],
    ['Yes', 'Yes\n', 'it goes on'],
    ['n', 'n\n', 'it does not go on'],
    ['nothing', '\n', 'it does not go on'],
    ['the end of the input', '\u0004', 'it does not go on'],
    ['Ctrl-C', '\u0003', 'it was interrupted'],
  ])(
    'takes %s for what it is',
    async (_, keys, ends) => {
      expect(await typed(keys)).toContain(ends);
    },
    20_000,
  );

  it.concurrent.each([
    ['an answer', 'secret\r', 'it goes on'],
    ['Ctrl-D', '\u0004', 'it does not go on'],
  ])('ends the question for a secret at %s', { timeout: 20_000 }, async (_, keys, ends) => {
    expect(await typed(keys, 'askSecret')).toContain(ends);
  });
});
