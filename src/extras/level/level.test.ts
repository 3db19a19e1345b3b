/** What `relais level` copies and sets aside, and how jobs and rules of the firewall change on the way. */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { hasPython } from '../../../test/support/python.ts';
import { sentProgram } from '../../command/node-package.ts';
import { withCondition } from '../../facts/setup/job-conditions.ts';
import type { SetupDetails } from '../../facts/setup/setup.ts';
import { exchanged, withAddresses } from '../twin/copy/firewall.ts';
import { levelPlan } from './level-plan.ts';

const setup = (more: Partial<SetupDetails>): SetupDetails => ({
  ...{ debian: '13', firewall: '', installed: [], chosen: [], own: {}, packaged: [], folders: {} },
  ...{ files: {}, skipped: [], ...more },
});

/** Names that end in a slash are folders; the others have their mark after `=`. */
const site = (...names: readonly string[]): Pick<SetupDetails, 'files'> => ({
  files: {
    '/srv/site': Object.fromEntries(
      ['/', ...names].map((each) => {
        const [name = '', mark = 'folder'] = each.split('=');
        return [path.resolve('/srv/site', `./${name}`), mark];
      }),
    ),
  },
});

const all = { mayDiffer: [], only: [] };

describe('the plan', () => {
  it('copies what differs, and sets aside what the source has deleted or disabled', () => {
    const source = setup({ ...site('a=1', 'b=2', 'cache/'), own: { '/etc/town': '1' } });
    const own = { '/etc/apache2/sites-enabled/000-default.conf': '2', '/etc/other': '3' };
    expect(levelPlan(source, setup({ ...site('a=1', 'b=1', 'old/', 'old/c=1'), own }), all)).toMatchObject({
      copied: ['/etc/town', '/srv/site/b', '/srv/site/cache'],
      removed: ['/etc/apache2/sites-enabled/000-default.conf', '/srv/site/old/c'],
    });
  });

  it.each([
    ['the whole folder', site(), '/srv/site'],
    ['a disk in it', site('a=1', 'disk/'), '/srv/site/disk'],
  ])('removes nothing where %s is empty on the source', (_, source, emptied) => {
    const plan = levelPlan(setup(source), setup(site('a=1', 'disk/', 'disk/2026/', 'disk/2026/b=1')), all);
    expect(plan).toEqual({ lacks: [], copied: [], removed: [], emptied: [emptied], acls: [], bound: [], newer: [] });
  });

  it('replaces no newer edit, and disables no newer module, unless it is named', () => {
    const [file, links] = ['/etc/wiki/local.php', '/etc/php/8.4/fpm/conf.d'];
    const [added, disabled] = [`${links}/20-mbstring.ini`, `${links}/20-ftp.ini`];
    const source = setup({ own: { [file]: '1' }, changedAt: { [file]: 100, [links]: 100 } });
    const changedAt = { [file]: 200, [added]: 200, [disabled]: 50 };
    const target = setup({ own: { [file]: '2', [added]: '3', [disabled]: '4' }, changedAt });
    expect(levelPlan(source, target, all)).toMatchObject({ copied: [], removed: [disabled], newer: [file, added] });
    expect(levelPlan(source, target, { ...all, only: [file] })).toMatchObject({ copied: [file], newer: [] });
    expect(levelPlan(source, target, { ...all, isNew: true })).toMatchObject({ copied: [file], newer: [] });
    expect(levelPlan(source, target, { ...all, edited: [added] })).toMatchObject({ copied: [file], newer: [added] });
  });

  it('leaves a folder alone that is a database or is copied on either node', () => {
    const source = setup({ ...site('a=1', 'up/', 'up/b=1'), skipped: ['/srv/site/db'] });
    const target = setup({ ...site('a=1', 'db/', 'db/table=1'), skipped: ['/srv/site/up'] });
    expect(levelPlan(source, target, all)).toMatchObject({ copied: [], removed: [] });
  });

  it('removes a link in the place of a folder, so that nothing is written through it', () => {
    expect(levelPlan(setup(site('lib/', 'lib/a=1')), setup(site('lib=link')), all).removed).toEqual(['/srv/site/lib']);
  });

  it('leaves alone what may differ', () => {
    const plan = levelPlan(setup(site('a=1')), setup(site('b=1')), { mayDiffer: ['/srv/s*'], only: [] });
    expect(plan).toMatchObject({ copied: [], removed: [] });
  });

  it('leaves what belongs to either machine, and gives only a new one the rest of the image', () => {
    const origin = { machine: ['agent', '/srv/site/a'], image: ['zip'], preinstalled: [], bound: ['/etc/a'] };
    const [installed, own] = [['agent', 'zip'], { '/etc/a': '1', '/etc/b': '2' }];
    const source = setup({ ...site('a=1', 'c=1'), installed, chosen: installed, own, origin });
    const target = setup({ ...site('b=1', 'c=1'), origin: { ...origin, machine: ['/srv/site/b'], bound: ['/etc/b'] } });
    expect(levelPlan(source, target, all)).toMatchObject({
      lacks: [],
      copied: [],
      removed: [],
      bound: ['/etc/a', '/etc/b'],
    });
    expect(levelPlan(source, target, { ...all, isNew: true }).lacks).toMatchObject([{ name: 'zip' }]);
  });

  it('has a folder that differs only in its ACL', () => {
    const plan = levelPlan(setup({ ...site('a=1'), acls: { '/srv/site': '1' } }), setup(site('a=1')), all);
    expect(plan).toMatchObject({ lacks: [{ name: '/srv/site' }], acls: ['/srv/site'] });
    const target = setup({ ...site('a=1', 'old/'), acls: { '/srv/site/old': '1' } });
    expect(levelPlan(setup(site('a=1')), target, all).removed).toEqual(['/srv/site/old']);
  });

  it('has only what was asked for', () => {
    const source = setup({ ...site('a=1'), installed: ['jq', 'pwgen'], chosen: ['jq', 'pwgen'], firewall: 'ufw' });
    const plan = levelPlan(source, setup(site('b=1')), { mayDiffer: [], only: ['jq'] });
    expect(plan).toEqual({
      lacks: [{ kind: 'package', name: 'jq', differs: false }],
      copied: [],
      removed: [],
      emptied: [],
      acls: [],
      bound: [],
      newer: [],
    });
  });
});

describe('a job', () => {
  const guard = '/usr/local/bin/only-beside 192.0.2.10 || exit 0';
  const guarded = (file: string, text: string, there?: string) => withCondition(file, text, there, '192.0.2.10');

  it('gets the condition unless both nodes run it already', () => {
    const own = '0 1 * * * root save-disk\n';
    expect(guarded('/etc/cron.d/a', `${own}0 2 * * * root send-bills\n`, own)).toBe(
      `${own}0 2 * * * root ${guard}; send-bills\n`,
    );
    expect(guarded('/etc/cron.d/a', own.replace('1', '3'), own)).not.toContain(guard);
    expect(guarded('/etc/cron.daily/a', '#!/bin/sh\nsend\n')).toBe(`#!/bin/sh\n${guard}\nsend\n`);
    expect(guarded('/etc/cron.daily/a', '#!/bin/sh\nsave\n', '#!/bin/sh\n')).toBe('#!/bin/sh\nsave\n');
  });

  it('is not copied if it can’t get one', () => {
    expect(guarded('/etc/cron.daily/a', '#!/usr/bin/perl\nsend\n')).toBeUndefined();
  });
});

it('exchanges the addresses of the nodes in the rules of a firewall, and no others', () => {
  const addresses = exchanged(['192.0.2.1', '2001:db8::1'], ['192.0.2.2', '2001:db8::2']);
  expect(withAddresses('-s 192.0.2.2/32 -d 192.0.2.1:80 192.0.2.11 "2001:db8::1" 2001:db8::1:5', addresses)).toBe(
    '-s 192.0.2.1/32 -d 192.0.2.2:80 192.0.2.11 "2001:db8::2" 2001:db8::1:5',
  );
});

it.skipIf(!hasPython)('keeps each file that is replaced or removed, and packs any name', () => {
  const root = mkdtempSync(path.join(tmpdir(), 'relais-carry-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const [replaced, removed] = ['/srv/a/--version\n$(x) é', '/srv/a/old'];
  for (const folder of ['/srv/a', '/var/lib']) mkdirSync(root + folder, { recursive: true });
  for (const file of [replaced, removed]) writeFileSync(root + file, file);
  const run = (word: string, order: object): Buffer =>
    spawnSync('python3', [...sentProgram('setup.carry').slice(1), word], {
      input: JSON.stringify(order),
      env: { ...process.env, RELAIS_ROOT: root },
    }).stdout;
  const kept = String(run('make-room', { replaced: [replaced, '/srv/a', '/srv/new'], removed: [removed] })).trim();
  expect([replaced, removed].map((file) => readFileSync(root + kept + file, 'utf8'))).toEqual([replaced, removed]);
  expect([replaced, removed].map((file) => existsSync(root + file))).toEqual([true, false]);
  const input = run('pack', { paths: [replaced, removed], whole: [] });
  const listed = spawnSync('tar', ['--list', '--quoting-style=literal'], { input, encoding: 'utf8' }).stdout;
  expect(listed).toBe(`srv/\nsrv/a/\n${replaced.slice(1)}\n`);
});
