import { expect, it } from 'vitest';
import { printedBy } from '../../test/printed-by.ts';
import { makeProgram } from './make-program.ts';

const said = async (...words: readonly string[]): Promise<string> => {
  const { stderr } = await printedBy('/', async (cliContext) => {
    await makeProgram(cliContext)
      .parseAsync(words, { from: 'user' })
      .catch(() => {});
  });
  return stderr.split('\n').slice(0, -2).join('\n');
};

it.each([
  [['import', '--fom', 'crm', 'x'], "error: unknown option '--fom'\n(Did you mean --from?)"],
  [['import', 'x'], "error: required option '--from <format>' not specified"],
  [['convert', '--from', 'crm', '--too', 'x'], "error: unknown option '--too'\n(Did you mean --to?)"],
  [['convert', '--from', 'crm', 'x'], "error: required option '--to <format>' not specified"],
])('an option that is missing is told after one that is unknown: %j', async (words, told) => {
  expect(await said(...words)).toBe(told);
});

it('convert points to import for what has its equal in relais.yaml alone', async () => {
  const convert = (from: string) => said('convert', '--from', from, '--to', 'crm', '/nope/none');
  expect(await convert('keepalived')).toMatch(
    /Allowed choices are cib, corosync, crm\. To create a relais\.yaml, use relais import --from keepalived FILE$/,
  );
  expect(await convert('xml')).toMatch(/Allowed choices are cib, corosync, crm\.$/);
  expect(await convert('cib')).toContain('There is no file /nope/none.');
});

it('render refuses what is no version of Pacemaker before it looks at the file', async () => {
  const render = (version: string) => said('render', '--pacemaker', version, '/nope/none');
  expect(await render('abc')).toMatch(/'abc' is invalid\. Use the form 3\.0\.0\.$/);
  expect(await render('2.1.5')).toContain('There is no file /nope/none.');
});

it.each([
  [['--at', 'noon'], /Enter an age such as 10m, 2h or 3d, or a time in UTC/],
  [['--at', '25:00'], /Enter an age/],
  [['--at', '2999-01-01 08:50'], /That is in the future\. It is .* UTC now\. For a local time, add its offset/],
  [['--at', '8d'], /The nodes keep one week\./],
  [['web', '--at', '8:50'], /Leave out the service web\./],
])('why refuses %j before it asks a node', async (words, remedy) => {
  expect(await said('why', ...words)).toMatch(remedy);
});
