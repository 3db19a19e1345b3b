import { expect, it } from 'vitest';
import { readConfig } from '../../config/read-config.ts';
import { withoutContent } from '../service-kind.ts';
import { copiedFolders } from './copied-folder.ts';

const foldersOf = (service: string, unitFile = '') => {
  const head = 'cluster: c\nnodes: { one: 192.0.2.11, two: 192.0.2.12 }\nfencing: none\nservices:\n';
  const { config } = readConfig(`${head}  web: { address: 192.0.2.20/24, ${service} }\n`, 'relais.yaml');
  if (config === undefined) throw new Error('The test has a broken file.');
  return copiedFolders(config, { ...withoutContent, textOf: () => unitFile });
};

const ownUnit = 'unit: { name: app, file: ./app.service }';

it.each([
  ['of a web server', 'apache: { sites: { a.test: { root: ./site } } }', '', { user: 'www-data' }],
  ['of a unit that the nodes have', 'unit: app', '', { unit: 'app.service' }],
  ['of a unit in the file', ownUnit, '[Service]\nUser=old\nUser = anna\n', { user: 'anna' }],
  ['of a unit without a user', ownUnit, '[Service]\n', { user: 'root' }],
])('a folder is for the program that writes into it: that %s', (_, server, unitFile, program) => {
  expect(foldersOf(`${server}, sync: [/srv/data]`, unitFile)).toEqual([{ path: '/srv/data', program }]);
});

it('each folder has its own exceptions, and its own time for deleted files', () => {
  const sync = "sync: [/srv/a, { folder: /srv/b, except: [cache], 'keep-deleted': 7 days }]";
  expect(foldersOf(`unit: app, ${sync}`)).toMatchObject([{ path: '/srv/a' }, { except: ['cache'], keepDays: 7 }]);
});
