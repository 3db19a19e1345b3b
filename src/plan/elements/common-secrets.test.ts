import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { mkdirSync, mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { expect, it } from 'vitest';
import { readConfig } from '../../config/read-config.ts';
import { desiredState } from '../desired.ts';
import type { SharedElement } from '../element.ts';
import { sharedChanges, sharedKind } from './common-secrets.ts';

const authorityFor = (site: string, address = '10.77.5.10/24'): readonly SharedElement[] => {
  const text = `cluster: my
nodes: { one: 10.77.5.11, two: 10.77.5.12 }
fencing: none
services:
  web: { address: ${address}, tls: own, nginx: { sites: { www.my.test: { redirect: https://a.test }, ${site}: { redirect: https://a.test } } } }
`;
  const { config, diagnostics } = readConfig(text, 'relais.yaml');
  if (config === undefined) throw new Error(diagnostics.map(({ message }) => message).join(' '));
  return [...desiredState(config).nodes.values()].flatMap((elements) =>
    [...elements.values()].filter((element): element is SharedElement => element.kind === 'shared'),
  );
};

/** What a plan says of the authority where all nodes have the one of before. */
const told = (before: readonly SharedElement[], now: readonly SharedElement[]): readonly string[] =>
  sharedChanges(now, (node) => {
    const had = before.find((element) => element.node === node);
    return had && { ...had, sha256: 'ab'.repeat(32) };
  }).map(({ difference }) => difference.title);

it('the authority that browsers trust stays for one site more or less, and for another address of the network', () => {
  const wiki = authorityFor('wiki.my.test');
  expect(wiki).toHaveLength(2);
  expect(told(authorityFor('my.test'), wiki)).toEqual([]);
  expect(told(authorityFor('shop.example.org'), wiki)).toEqual([]);
  expect(told(authorityFor('wiki.my.test', '10.77.5.40/24'), wiki)).toEqual([]);
});

it('a new one is made for a domain that it may not sign for, and the plan says what browsers do then', () => {
  expect(told(authorityFor('wiki.my.test'), authorityFor('shop.example.org'))).toEqual([
    'the certificate authority of the cluster is created again: browsers show a warning until they trust the new one: relais ca',
  ]);
  // Whoever trusts the authority of one firm in the United Kingdom is not to trust it for all others.
  expect(told(authorityFor('one.co.uk'), authorityFor('two.co.uk'))).toHaveLength(1);
});

it('reads the digest of the files on a server that has only perl-base', () => {
  using top = mkdtempDisposableSync(`${tmpdir()}/relais-shared-`);
  mkdirSync(`${top.path}/Digest`);
  for (const [name, text] of Object.entries({ a: 'one', b: 'two', 'Digest/SHA.pm': 'die' }))
    writeFileSync(`${top.path}/${name}`, text);
  const element = { ...authorityFor('my.test')[0], folder: top.path, files: ['a', 'b'] } as SharedElement;
  const [program = '', ...words] = sharedKind.query(element).argv;
  const { stdout } = spawnSync(program, words, { env: { ...process.env, PERL5LIB: top.path }, encoding: 'utf8' });
  expect(stdout).toBe(`${createHash('sha256').update('onetwo').digest('hex')}\n`);
});
