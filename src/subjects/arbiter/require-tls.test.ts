import { expect, it } from 'vitest';
import { readConfig } from '../../config/read-config.ts';
import { arbiterState } from '../../plan/arbiter-state.ts';
import { judgeTls, readTls, tlsChange } from './require-tls.ts';

/** Returns the verb of the planned step, and what `check` reports. */
const outcomeOf = (facts: readonly string[], more = '') => {
  const text = `cluster: shop\nnodes: { one: 192.0.2.11, two: 192.0.2.12 }\nfencing: none\narbiter: 192.0.2.30\n${more}`;
  const { config } = readConfig(text, 'relais.yaml');
  const wanted = config && arbiterState(config).nodes.get('arbiter')?.get('certificate');
  if (config === undefined || wanted?.kind !== 'certificate') throw new Error('The test has a broken file.');
  const tls = readTls(facts.map((fact) => `tls ${fact}\n`).join(''));
  const action = tlsChange(wanted, { ...wanted, tls })?.steps[0]?.action;
  return {
    step: action?.kind === 'run' ? action.commands[0]?.argv.at(-2) : 'none',
    check: judgeTls(config, tls)
      .map(({ severity, remedy }) => `${severity} ${remedy}`)
      .join('\n'),
  };
};

it.each([
  ['has Debian’s default', ['is optional'], 'now', /^note .*relais apply$/],
  ['is stopped', ['is stopped'], 'now', /^$/],
  ['requires them already', ['is required'], 'none', /^$/],
  ['keeps a cluster alive', ['is optional', 'needed other'], 'later', /^note /],
  ['still keeps it alive', ['written', 'is optional', 'needed other'], 'none', /^warning .*other lacks a node/],
  ['lacks only its restart', ['written', 'is optional'], 'none', /^warning .*systemctl restart/],
  ['serves another cluster without TLS', ['is optional', 'plain other'], 'none', /^warning The cluster other/],
  ['serves this cluster without TLS', ['is optional', 'plain shop'], 'later', /^note /],
  ['has the admin’s options', ['chosen', 'is optional'], 'none', /^warning .*-s req/],
  ['gives no answer', [], 'none', /^warning /],
])('requires certificates, and risks no vote, on an arbiter that %s', (_, facts, step, check) => {
  expect(outcomeOf(facts)).toEqual({ step, check: expect.stringMatching(check) });
});

it('does not lock out a cluster with tls: off', () => {
  const off = 'corosync: { quorum: { device: { net: { tls: "off" } } } }';
  expect(outcomeOf(['is optional'], off)).toEqual({ step: 'none', check: '' });
  expect(outcomeOf(['is required'], off).check).toMatch(/^error .*-s on/);
});
