/** Types can't tell whether a subject's answers about its life are true. These tests compare them with what the subjects install. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import type { ClusterConfig } from '../src/config/cluster-config.ts';
import { readConfig } from '../src/config/read-config.ts';
import { hasParts } from '../src/config/served.ts';
import { renderDiagnostics } from '../src/diagnostic/render.ts';
import { desiredState } from '../src/plan/desired.ts';
import type { Element } from '../src/plan/element.ts';
import type { Inventory } from '../src/subjects/lifecycle.ts';
import { siteFolder } from '../src/subjects/offsite/node-files.ts';
import { withoutContent } from '../src/subjects/service-kind.ts';
import type { Subject } from '../src/subjects/subject.ts';
import { inventoryOf, subjects } from '../src/subjects/subject-list.ts';

const head = `cluster: shop
nodes: { one: 192.0.2.11, two: 192.0.2.12 }
arbiter: 192.0.2.13
backups: { to: arbiter, also: [/srv/invoices] }
notify: [{ mail: admin@shop.test }]
metrics: textfile
`;

/** Together they use every subject. */
const files = {
  'sites with MariaDB': `${head}fencing: watchdog
services:
  web:
    address: 192.0.2.20/24
    tls: { issuer: auto, ca: ./authority.pem }
    database: mariadb
    valkey: yes
    sync: [/var/www/uploads]
    jobs: { report: { at: "07:00", run: systemctl start report.service, user: root } }
    workers: { queue: { run: /usr/local/bin/queue, user: shop } }
    apache: { sites: { blog.example.org: { program: wordpress }, shop.example.org: { conf: ./shop.conf } } }
  front:
    address: 192.0.2.21/24
    unit: { name: front, file: ./front.service, environment: ./front.env }
`,
  'a stack with PostgreSQL at a provider': `${head}fencing: none
providers: { hetzner: { token: { env: TOKEN } } }
services:
  web:
    address: { ip: 198.51.100.20, provider: hetzner }
    database: postgresql
    compose: { file: ./compose.yaml, volumes: { uploads: sync } }
  members:
    address: 192.0.2.21/24
    tls: own
    nginx: { sites: { members.test: { root: ./members, php: yes } } }
`,
};

const configs = Object.entries(files).map(([name, text]): readonly [string, ClusterConfig] => {
  const { config, diagnostics } = readConfig(text, '/admin/relais.yaml');
  if (config === undefined) throw new Error(renderDiagnostics(diagnostics, { sourceOf: () => text, colour: false }));
  return [name, config];
});

const elementsOf = (config: ClusterConfig, content = withoutContent): readonly Element[] => [
  ...(desiredState(config, content).nodes.get('one')?.values() ?? []),
];

describe.each(configs)('the inventory of %s', (_, config) => {
  const { units, secrets, inputs, data } = inventoryOf(config);

  it('has every unit, so that report and leave know it', () => {
    const patterns = ['corosync.service', 'pacemaker.service', ...units.map(({ name }) => name)];
    const installed = elementsOf(config).flatMap((element) => {
      if (element.kind === 'unit') return element.unit;
      return element.kind === 'file' ? (/^\/etc\/systemd\/system\/([^/]+)$/.exec(element.path)?.[1] ?? []) : [];
    });
    expect(installed.length).toBeGreaterThan(20);
    expect(installed.filter((unit) => !patterns.some((pattern) => path.matchesGlob(unit, pattern)))).toEqual([]);
  });

  it('has every key that the nodes have made, so that a removed node loses it', () => {
    const made = elementsOf(config).flatMap((element) => {
      if (element.kind === 'server-certificate') return element.path;
      // The name by which the store knows the site is not a secret.
      return element.kind === 'shared' && element.folder !== siteFolder ? element.folder : [];
    });
    expect(made.length).toBeGreaterThan(2);
    expect(made.filter((each) => !secrets.some((secret) => `${each}/`.startsWith(`${secret.path}/`)))).toEqual([]);
  });

  it('has every file of the admin that an apply reads, so that a restore can write it again', () => {
    const read = new Set<string>();
    const note =
      <T>(answer: (file: string) => T) =>
      (file: string): T => {
        read.add(file);
        return answer(file);
      };
    const content = { ...withoutContent, textOf: note(withoutContent.textOf), secretOf: note(withoutContent.secretOf) };
    elementsOf({ ...config, backups: undefined }, content);
    // A stack has read its files before: see src/extras/restore/admin-folder.test.ts.
    expect(inputs.flatMap((input) => (input.namesOthers ? [] : input.path)).toSorted()).toEqual([...read].toSorted());
  });

  it('has parts for just those services whose address waits for a hand-over', () => {
    const withParts = new Set(inventoryOf(config).parts.map(({ service }) => service));
    expect(withParts).toEqual(new Set(config.services.filter(hasParts).map(({ name }) => name)));
  });

  it('has every folder that an apply fills or copies, so that the backups have it', () => {
    const filled = elementsOf(config).flatMap((element) => {
      if (element.kind === 'tree') return element.link;
      return element.kind === 'copied-folders' || element.kind === 'bound-folders'
        ? element.folders.map((folder) => folder.path)
        : [];
    });
    const saved = data.flatMap((each) => (each.kind === 'rows' ? [] : `${each.path}/`));
    expect(filled).not.toEqual([]);
    expect(filled.filter((folder) => !saved.some((top) => `${folder}/`.startsWith(top)))).toEqual([]);
  });
});

const cellsOf = ({ inventory, beforeMove, newKeys, standalone }: Subject): readonly string[] => {
  const all = inventory === 'nothing' ? [] : configs.map(([, config]) => inventory(config));
  const named = (pick: (each: Inventory) => readonly { readonly what: string }[]): string =>
    [...new Set(all.flatMap(pick).map(({ what }) => what))].join('; ');
  return [
    beforeMove === 'nothing' ? '' : beforeMove.until,
    named(({ data, inputs }) => [...data, ...inputs]),
    named(({ secrets }) => secrets),
    newKeys === 'nothing' ? '' : newKeys.what,
    standalone === 'ends' ? '' : standalone.summary,
  ];
};

it('docs/decisions/lifecycle.md has the table of features as printed (printed again by: vitest run --project pure test/lifecycle -u)', async () => {
  const rows = [
    [
      'feature',
      '`move` waits until',
      '`restore` gets from the backups',
      'a removed node loses',
      '`rotate-key` replaces',
      'after `leave`',
    ],
    ['---', '---', '---', '---', '---', '---'],
    ...subjects.flatMap((subject) => (cellsOf(subject).some(Boolean) ? [[subject.title, ...cellsOf(subject)]] : [])),
  ];
  const table = rows.map((cells) => `| ${cells.join(' | ')} |\n`.replaceAll('  ', ' ')).join('');
  const page = readFileSync(path.join(import.meta.dirname, '../docs/decisions/lifecycle.md'), 'utf8');
  const printed = /^\| feature \|.*\n(?:\|.*\n)*/m;
  expect(page).toMatch(printed);
  await expect(page.replace(printed, () => table.replaceAll('](', '](../'))).toMatchFileSnapshot(
    '../docs/decisions/lifecycle.md',
  );
});
