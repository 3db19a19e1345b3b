/** A folder with a relais.yaml for two nodes and an arbiter, and a site that has the pages of probes. */
import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { Lab } from '../../src/extras/lab/lab.ts';
import { hostOfLab } from '../../src/extras/lab/log-in.ts';
import { type Probe, syncedFolder } from '../support/probes/probe.ts';
import type { ProbedSite } from '../support/probes/visitors.ts';
import { type Project, serverName } from './two-nodes.ts';

export const nodes = ['one', 'two'] as const;
export const arbiter = 'arbiter';

interface Options {
  readonly probes: readonly Probe[];
  /** Further fields of the site, each after a comma. */
  readonly fields?: string;
  /** Further lines of the file, and of its service, without indentation. */
  readonly top?: readonly string[];
  readonly service?: readonly string[];
}

export const siteWithData = (
  lab: Lab,
  { probes, top = [], service = [], fields = '' }: Options,
): Project & ProbedSite => {
  const folder = mkdtempSync(path.join(tmpdir(), 'relais-project-'));
  const addressOf = (host: string): string => hostOfLab(lab, host).address;
  const ip = addressOf(nodes[0]).replace(/\d+$/, '100');
  const page = `<!doctype html><title>${lab.name}</title><p>It is here.</p>\n`;
  mkdirSync(path.join(folder, 'site'));
  for (const [name, text] of [['index.html', page] as const, ...probes.flatMap(({ pages }) => Object.entries(pages))])
    writeFileSync(path.join(folder, 'site', name), text);
  const lines = [
    // The drills' records are kept under the cluster's name.
    `cluster: ${lab.name}`,
    'nodes:',
    ...nodes.map((node) => `  ${node}: ${addressOf(node)}`),
    `arbiter: ${addressOf(arbiter)}`,
    'fencing: none',
    'failover: balanced',
    // The stories ci and folders have a mirrored volume.
    'accept: [asynchronous-files:web]',
    ...top,
    'services:',
    '  web:',
    ...[`address: ${ip}/24`, `sync: [${syncedFolder}]`, ...service].map((line) => `    ${line}`),
    '    apache:',
    `      packages: [${probes.flatMap(({ packages }) => packages).join(', ')}]`,
    '      sites:',
    `        ${serverName}: { root: ./site, php: yes${fields} }`,
  ];
  writeFileSync(path.join(folder, 'relais.yaml'), `${lines.join('\n')}\n`);
  return { folder, ip, page, lab, nodes, site: serverName };
};
