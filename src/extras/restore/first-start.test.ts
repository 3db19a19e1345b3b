import { expect, it } from 'vitest';
import { parseDocument } from 'yaml';
import { keepSharing, pauseJobs } from './first-start.ts';

const fileWith = (service: string) =>
  parseDocument(`cluster: c
nodes: { one: 192.0.2.1, two: 192.0.2.2 }
arbiter: 192.0.2.3
fencing: none
services:
  web: { address: 192.0.2.9/24, ${service} }
`);

it('keeps the accounts that the sites had in the backup, and the site that unknown names got', () => {
  const file = fileWith(`valkey: yes, nginx: { sites: {
      a.test: { root: ./a, php: yes }, b.test: { root: ./b, php: yes, user: blog }, c.test: { root: ./c } } }`);
  keepSharing(file);
  expect(file.toJS().services.web.nginx.sites).toEqual({
    'a.test': { root: './a', php: 'yes', user: 'www-data', default: 'yes' },
    'b.test': { root: './b', php: 'yes', user: 'blog', valkey: 'shared' },
    'c.test': { root: './c' },
  });
});

it('pauses jobs, if there are any', () => {
  const site = 'nginx: { sites: { a.test: { root: ./a, php: yes } } }';
  const [plain, busy] = [fileWith(site), fileWith(`${site}, jobs: { mails: { run: /bin/true, every: 5 minutes } }`)];
  expect([pauseJobs(plain).length, pauseJobs(busy).length]).toEqual([0, 1]);
  expect([plain.get('pause-jobs'), busy.get('pause-jobs')]).toEqual([undefined, 'yes']);
});
