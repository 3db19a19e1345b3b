import { expect, it } from 'vitest';
import { readConfig } from '../../config/read-config.ts';
import { desiredState } from '../../plan/desired.ts';
import { withoutContent } from '../service-kind.ts';

const read = (busy: string) =>
  readConfig(
    `cluster: c
nodes: { one: 192.0.2.1, two: 192.0.2.2 }
fencing: none
services:
  web:
    address: 192.0.2.9/24
    apache: { sites: { a.test: { proxy: "http://127.0.0.1:3000", busy: ${busy} } } }
`,
    'relais.yaml',
  );

const textOf = (busy: string, end: string, page = ''): string => {
  const { config } = read(busy);
  if (config === undefined) throw new Error('The file has faults.');
  const { nodes } = desiredState(config, { ...withoutContent, textOf: () => page });
  const file = [...(nodes.get('one')?.values() ?? [])].find((each) => each.kind === 'file' && each.path.endsWith(end));
  return file?.kind === 'file' ? String(file.content) : '';
};

it('names the word wait after a typo in it', () => {
  expect(
    read('wiat')
      .diagnostics.map(({ remedy }) => remedy)
      .join(),
  ).toContain('Or write: wait');
});

it.each(['Désolé', '\ufeffDésolé'])('marks the page %j as UTF-8, once', (page) => {
  expect(textOf('./busy.html', 'busy/a.test.html', page)).toBe('\ufeffDésolé');
});

it('lets Apache refuse only while the queue is full, and never with busy: wait', () => {
  const gives = (busy: string) =>
    textOf(busy, 'sites-available/relais-a.test.conf')
      .replace(/# This node may lack.*/s, '')
      .match(/ProxyPass |max=|acquire=|REQUEST_STATUS|Redirect 503/g);
  expect([gives('./busy.html'), gives('wait')]).toEqual([['ProxyPass ', 'Redirect 503'], ['ProxyPass ']]);
});

it('has Apache send the length of a chunked upload to PHP', () => {
  expect(textOf('wait', 'conf-enabled/relais.conf')).toContain('SetEnv proxy-sendcl 1');
});
