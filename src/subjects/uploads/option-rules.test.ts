import { expect, it } from 'vitest';
import { readConfig } from '../../config/read-config.ts';

it.each([
  ['except: [/srv/notes/cache]', ['Write /cache instead']],
  ['stores: { /db: rebuilt }', ['Remove it.']],
  ['except: [/db, /srv/notes2], stores: { /a/db: unprotected }', []],
])('accepts %s, and warns of a path without effect', (fields, remedies) => {
  const text = `cluster: notes
nodes: { web1: 192.0.2.1, web2: 192.0.2.2 }
fencing: none
services:
  web:
    address: 192.0.2.10/24
    sync: [{ folder: /srv/notes, ${fields} }]`;
  const { config, diagnostics } = readConfig(text, 'relais.yaml');
  expect(config).toBeDefined();
  expect(diagnostics.filter(({ place }) => place?.line === 7)).toMatchObject(
    remedies.map((remedy) => ({ severity: 'warning', remedy: expect.stringContaining(remedy) })),
  );
});
