import { expect, it } from 'vitest';
import { readConfig } from '../../config/read-config.ts';
import { impactLines } from '../plan-text.ts';
import { withFormerAddress } from './former-address.ts';
import { missingConsent } from './impact.ts';

const ofTwin = `cluster: c
nodes: { one: 192.0.2.11, two: 192.0.2.12 }
fencing: none
services:
  web:
    address: 192.0.2.20/24
    prefer: one
    nginx: { sites: { a.test: { conf: ./a.conf, replaces: [/etc/nginx/sites-enabled/a] } } }
`;

const standby = (node: string, text: string) => {
  const { config } = readConfig(text, 'relais.yaml');
  if (config === undefined) throw new Error('The test has a broken file.');
  return withFormerAddress(
    { prediction: 'asked', needs: [], actions: [], effects: [] },
    { kind: 'standby', node },
    config,
  );
};

it('asks before it stops the machine that the DNS may still name', () => {
  const impact = standby('one', ofTwin);
  const shown = impactLines(impact, (_, text) => text).join('\n');
  expect(shown).toContain('visitors who still come to 192.0.2.11 get no answer');
  expect(shown).not.toContain('No service is interrupted');
  expect(missingConsent(impact, { interruptions: 'ask', allowed: [] }).interruptions).toHaveLength(1);
});

it.each([
  ['the second machine', 'two', ofTwin],
  ['after the change of the DNS', 'one', ofTwin.replace('prefer: one', '')],
  ['a site that began in the cluster', 'one', ofTwin.replace(/, replaces: \S+/, '')],
])('has nothing to add: %s', (_, node, text) => {
  expect(standby(node, text).effects).toEqual([]);
});
