import { describe, expect, it } from 'vitest';
import type { Element } from '../../plan/element.ts';
import type { Step } from '../../plan/step.ts';
import type { CopiedFoldersElement } from './copied-folders-element.ts';
import { copiedFoldersKind } from './copied-folders-kind.ts';
import { copyChanges } from './copy-changes.ts';

const uploads = '/var/www/uploads';
const unit = '[Service]';
const origin = { file: 'relais.yaml', line: 1, column: 1 };

const wantedOn = (...names: readonly string[]): ReadonlyMap<string, ReadonlyMap<string, Element>> => {
  const peers = names.map((name, at) => ({ name, addresses: [`192.0.2.${at + 1}`, `2001:db8::${at + 1}`] }));
  return new Map(
    names.map((node) => [
      node,
      new Map([
        [
          'copied-folders',
          {
            ...({ kind: 'copied-folders', node, origin, peers, unit } satisfies Partial<CopiedFoldersElement>),
            folders: [{ path: uploads, program: { user: 'www-data' } }],
          },
        ],
      ]),
    ]),
  );
};

/** One that syncthing made: only its form counts here. */
const certificate =
  'MIICHDCCAaKgAwIBAgIIaHQ653uP4QwwCgYIKoZIzj0EAwIwSjESMBAGA1UEChMJU3luY3RoaW5nMSAwHgYDVQQLExdBdXRvbWF0aWNhbGx5IEdlbmVyYXRlZDESMBAGA1UEAxMJc3luY3RoaW5nMB4XDTI2MTIyMjAwMDAwMFoXDTQ2MTIxNzAwMDAwMFowSjESMBAGA1UEChMJU3luY3RoaW5nMSAwHgYDVQQLExdBdXRvbWF0aWNhbGx5IEdlbmVyYXRlZDESMBAGA1UEAxMJc3luY3RoaW5nMHYwEAYHKoZIzj0CAQYFK4EEACIDYgAELGYSOVfl3roJte8ZP1EaJp0yWgnRRihnSOhSHlhVVAl6wxLPcxnfoZrK6HxrJp2H2di6pNRwDJ0OYNQtvABKuitLBLBNSZbaOMwA2bSYYsUeDAgex6fVvHsvGZ5x++Hho1UwUzAOBgNVHQ8BAf8EBAMCBaAwHQYDVR0lBBYwFAYIKwYBBQUHAwEGCCsGAQUFBwMCMAwGA1UdEwEB/wQCMAAwFAYDVR0RBA0wC4IJc3luY3RoaW5nMAoGCCqGSM49BAMCA2gAMGUCMBkno1ouKb3T0UAMYOm8jkT38JJP0pU7mYg8GwDYZWbLsJpQNQ2FS1Pk0jbJsqIHQgIxAOFu44r++SjBDjqB+ihRrl3Py8JyOhvioSkisjGTczI0q9ix/gSaZsK5lBzgogMbDA==';

interface NodeWords {
  /** Words of its line: kind, user, group, mode, content, mark, disk. */
  readonly folder: string;
  readonly configuration?: string;
}

const copied = 'folder www-data www-data 755 filled marked there';
const fresh = 'absent - - 0 empty unmarked there';

/** Looked at as nodes are looked at. */
const looked = (wanted: ReturnType<typeof wantedOn>, says: Readonly<Record<string, NodeWords>>): typeof wanted =>
  new Map(
    [...wanted].map(([node, elements]) => {
      const { folder = fresh, configuration } = says[node] ?? {};
      const inForce =
        configuration === undefined
          ? ''
          : `configuration www-data ${Buffer.from(configuration).toString('hex')}\nruns www-data ${Buffer.from(unit).toString('hex')}\nenabled www-data\ncertificate www-data ${certificate}\n`;
      const element = elements.get('copied-folders') as CopiedFoldersElement;
      const stdout = `folder ${uploads} ${folder}\nuser www-data\n${inForce}`;
      const seen = copiedFoldersKind.read({ exitCode: 0, stdout, stderr: '', elapsedMs: 0 }, element);
      return [node, new Map(seen === undefined ? [] : [['copied-folders', seen]])];
    }),
  );

const id = 'AHE2BP5-LPHQQ72-KPZKJIX-SYJKZU3-LI7KUOB-MPAK274-G2HKV52-SLOB3QM';

/** What an apply writes on each node. */
const written = (changes: ReturnType<typeof copyChanges>): ReadonlyMap<string, string> =>
  new Map(
    changes.flatMap(({ steps }) =>
      steps.flatMap(({ node, action }) =>
        action.kind === 'device-ids' ? [[node, action.text.replaceAll(/@[^@]+@/g, id)] as const] : [],
      ),
    ),
  );

/** Two nodes that copy. */
const inForceOn = (...names: readonly string[]): Readonly<Record<string, NodeWords>> => {
  const wanted = wantedOn(...names);
  return Object.fromEntries(
    [...written(copyChanges(wanted, looked(wanted, {})))].map(([node, configuration]) => [
      node,
      { folder: copied, configuration },
    ]),
  );
};

const stepsOf = (changes: ReturnType<typeof copyChanges>): readonly string[] =>
  changes.flatMap(({ steps }) => steps.map(({ node, wave }) => `${node} ${wave}`)).toSorted();

/** What a rollback restores of it. */
const keptBy = (steps: readonly Step[]): readonly string[] =>
  steps
    .flatMap(({ backupTargets = [] }) => backupTargets)
    .map((kept) => (kept.kind === 'firewall' ? kept.kind : kept.kind === 'unit' ? kept.unit : kept.path))
    .toSorted();

const titlesOf = (changes: ReturnType<typeof copyChanges>): string =>
  changes.map(({ difference }) => difference.title).join('\n');

describe('folders that are copied', () => {
  it('are set up with keys and folders before anything is written or started', () => {
    const wanted = wantedOn('one', 'two');
    const changes = copyChanges(wanted, looked(wanted, {}));
    expect(stepsOf(changes)).toEqual(
      ['one', 'two'].flatMap((node) => ['database', 'files', 'prepare', 'reload'].map((wave) => `${node} ${wave}`)),
    );
    expect(titlesOf(changes)).toContain('the folder is created for www-data');
    expect(written(changes).get('one')).toContain('<listenAddress>tcp://[2001:db8::1]:22000</listenAddress>');
  });

  it('need nothing once they are as the file wants them', () => {
    const wanted = wantedOn('one', 'two');
    expect(copyChanges(wanted, looked(wanted, inForceOn('one', 'two')))).toEqual([]);
  });

  it('are copied to a third node, whose own files are moved out of the way first', () => {
    const wanted = wantedOn('one', 'two', 'three');
    const three = { folder: 'folder www-data www-data 755 filled unmarked there' };
    const changes = copyChanges(wanted, looked(wanted, { ...inForceOn('one', 'two'), three }));
    expect(titlesOf(changes)).toContain(`${uploads}.before-relais`);
    expect(written(changes).size).toBe(3);
    expect(stepsOf(changes).filter((step) => step.endsWith('prepare'))).toEqual(['three prepare']);
  });

  it('stay known to the others while a node can not be reached', () => {
    const wanted = wantedOn('one', 'two');
    const seen = looked(wanted, inForceOn('one', 'two'));
    const isThere = ([node]: readonly [string, unknown]): boolean => node === 'one';
    expect(copyChanges(new Map([...wanted].filter(isThere)), new Map([...seen].filter(isThere)))).toEqual([]);
  });

  it('forget what a lost disk held, so that nothing of it counts as deleted', () => {
    const wanted = wantedOn('one', 'two');
    const says = inForceOn('one', 'two');
    const empty = { ...says.two, folder: 'folder root root 755 empty unmarked there' };
    const changes = copyChanges(wanted, looked(wanted, { ...says, two: empty }));
    const [prepare] = changes.flatMap(({ steps }) => steps);
    const commands = prepare?.action.kind === 'run' ? prepare.action.commands : [];
    expect(commands[0]?.argv.slice(4)).toEqual(['www-data', 'refill', uploads]);
  });

  it('are left alone while their disk is not mounted', () => {
    const wanted = wantedOn('one', 'two');
    const says = inForceOn('one', 'two');
    const unmounted = { ...says.two, folder: 'folder root root 755 empty unmarked unmounted' };
    expect(copyChanges(wanted, looked(wanted, { ...says, two: unmounted }))).toEqual([]);
  });

  it('end for a user who owns none of them any more', () => {
    const wanted = wantedOn('one', 'two');
    const says = inForceOn('one', 'two');
    const [one, two] = [says.one, says.two].map((words) => ({
      ...words,
      folder: 'folder app app 755 filled marked there',
    }));
    const steps = copyChanges(wanted, looked(wanted, { one: one!, two: two! })).flatMap((change) => change.steps);
    const stop = steps.filter(({ node, wave }) => node === 'one' && wave === 'stop');
    expect(
      stop.flatMap(({ action }) => (action.kind === 'run' ? action.commands.map(({ argv }) => argv.join(' ')) : [])),
    ).toEqual([
      'systemctl --quiet disable --now relais-files@www-data.service',
      'rm -f /etc/relais/files/www-data.xml',
    ]);
    expect(keptBy(stop)).toEqual(['/etc/relais/files/www-data.xml', 'relais-files@www-data.service']);
  });

  it('are copied as before after a rollback', () => {
    const wanted = wantedOn('one', 'two');
    const changes = copyChanges(wanted, looked(wanted, { one: { folder: fresh } }));
    expect(keptBy(changes.flatMap(({ steps }) => steps).filter(({ node }) => node === 'one'))).toEqual([
      '/etc/relais/files/www-data.xml',
      'relais-files@www-data.service',
    ]);
  });
});
