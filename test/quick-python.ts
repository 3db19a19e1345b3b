/** The tests start Python thousands of times. Here it starts as on a node: with a compiled package, and without a wrapper. */
import { spawnSync } from 'node:child_process';
import path from 'node:path';

const program = 'import compileall, sys; compileall.compile_dir("relais", quiet=2); print(sys.executable, end="")';

export const setup = (): void => {
  const cwd = path.join(import.meta.dirname, '../src/node');
  const { status, stdout } = spawnSync('python3', ['-c', program], { cwd, encoding: 'utf8' });
  if (status !== 0) return;
  // A version manager's script in front of it takes three times as long as Python itself.
  const folders = process.env.PATH?.split(':') ?? [];
  if (!folders.includes(path.dirname(stdout))) process.env.PATH = [path.dirname(stdout), ...folders].join(':');
};
