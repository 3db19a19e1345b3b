/** Reads a stack behind a site from real files, as `relais check` does. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { onTestFinished } from 'vitest';
import { withStacks } from '../../src/actions/read-stacks.ts';
import { readConfig } from '../../src/config/read-config.ts';
import { stacksOf } from '../../src/subjects/compose/compose.ts';
import type { StackDefinition } from '../../src/subjects/compose/stack.ts';

export const app = (more = ''): string => `  app: { image: shop, ports: ["80:3000"], ${more} }\n`;

/** For the end of `ofService`: Syncthing then copies the volumes. */
export const withoutMirror = '\naccept: [asynchronous-files:shop]';

/** @param services compose.yaml from its second line on. @param fields those under `compose:` in relais.yaml */
export const stackOf = (
  services: string,
  fields = '',
  files: Readonly<Record<string, string | Buffer>> = {},
  ofService = '',
) => {
  const folder = mkdtempSync(path.join(tmpdir(), 'relais-stack-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [name, content] of Object.entries({ 'compose.yaml': `services:\n${services}`, ...files })) {
    mkdirSync(path.dirname(path.join(folder, name)), { recursive: true });
    writeFileSync(path.join(folder, name), content);
  }
  const text = `cluster: shop
nodes: { web1: 192.0.2.1, web2: 192.0.2.2 }
arbiter: 192.0.2.3
fencing: none
services:
  web:
    address: 192.0.2.10/24
    database: [mariadb, postgresql]
    nginx: { sites: { shop.test: { compose: { ${fields.startsWith('file:') ? '' : 'file: ./compose.yaml, '}${fields} } } } }
    ${ofService}`;
  const read = readConfig(text, path.join(folder, 'relais.yaml'));
  const config = read.config && withStacks(read.config, folder);
  const stack = config && stacksOf(config)[0]?.stack;
  const diagnostics = stack?.diagnostics ?? read.diagnostics.filter(({ severity }) => severity === 'error');
  return {
    ...{ config, folder, diagnostics },
    found: diagnostics.map(({ severity, code }) => `${severity} ${code.replace('compose/', '')}`),
    text: diagnostics.map(({ message, remedy }) => `${message}\n${remedy}`).join('\n'),
    definition: JSON.parse(stack?.definition.reveal() || '{}') as StackDefinition,
  };
};
