import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { readConfigFile } from './read-config.ts';

const text = `cluster: shop
nodes:
  one: 192.0.2.11
  two: 192.0.2.12
fencing: none
services:
  web:
    address: 192.0.2.10/24
    apache:
      sites:
        shop.test: { root: ./site }
`;

it('looks for the folders of a file next to it, also where the caller works in another folder than the process', async () => {
  const cwd = mkdtempSync(path.join(tmpdir(), 'relais-cwd-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  mkdirSync(path.join(cwd, 'shop'));
  writeFileSync(path.join(cwd, 'shop/relais.yaml'), text);
  const { config } = await readConfigFile('shop/relais.yaml', { cwd, env: {}, signal: new AbortController().signal });
  expect(config?.file).toBe('shop/relais.yaml');
  expect([...(config?.services[0]?.server?.sites[0]?.roots.values() ?? [])]).toEqual([
    `${cwd}/shop/site`,
    `${cwd}/shop/site`,
  ]);
});
