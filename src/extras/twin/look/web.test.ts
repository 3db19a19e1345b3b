import { expect, it } from 'vitest';
import { web } from './web.ts';

it('gives a site the names that an included file adds, and none of another site', () => {
  const files = {
    a: 'server { server_name a.test; include names; }',
    b: 'server { server_name b.test; }',
    names: 'server_name _ more.test;',
  };
  const printed = Object.entries(files).map(([name, text]) => `# configuration file /etc/nginx/${name}:%0A${text}%0A`);
  const stdout = `site\tnginx\ta\t${files.a}\nsite\tnginx\tb\t${files.b}\ndump\tnginx\t${printed.join('')}\n`;
  const { sites } = web.read({ stdout, stderr: '', exitCode: 0, elapsedMs: 0 });
  expect(sites.map(({ names }) => names)).toEqual([['a.test', 'more.test'], ['b.test']]);
});
