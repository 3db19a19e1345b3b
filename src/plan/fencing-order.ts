/** Edits of the CIB that switch fencing on or off, and must come in a certain order. */

import type { CibEdit } from '../formats/cib/edit/edit-cib.ts';
import { editConfiguration } from '../formats/cib/edit/edit-cib.ts';
import type { Configuration } from '../formats/cib/model/cib.ts';
import { canonicalProperty } from '../formats/cib/version/pacemaker-version.ts';
import { isFalse, propertyOf, propertyPair } from '../pacemaker/settings.ts';
import { countsOnWatchdogs } from './impact/fence-devices.ts';

/** Returns the edit that switches fencing on or off, if the active configuration differs. */
export const fencingSwitch = (
  live: Configuration,
  edits: readonly CibEdit[],
): { readonly to: 'on' | 'off'; readonly edit: CibEdit } | undefined => {
  const edit = edits.find(
    (each) => each.kind === 'set' && each.section === 'crmConfig' && canonicalProperty(each.name) === 'fencing-enabled',
  );
  if (edit?.kind !== 'set') return undefined;
  const [was, is] = [isFalse(propertyOf(live, 'fencing-enabled')), isFalse(edit.value)];
  return was === is ? undefined : { to: is ? 'off' : 'on', edit };
};

/** Returns the IDs of new and changed devices. */
export const devicesPut = (edits: readonly CibEdit[]): readonly string[] =>
  edits.flatMap((edit) =>
    edit.kind === 'put' && edit.object.kind === 'primitive' && edit.object.class === 'stonith'
      ? (edit.object.id ?? [])
      : [],
  );

/** Edits for testing a configuration before it is active. */
export const watchdogEdits = (next: Configuration): readonly CibEdit[] =>
  countsOnWatchdogs(next) ? [haveWatchdog] : [];

interface WatchdogOff {
  /** Edits that are made while sbd still runs. */
  readonly first: readonly CibEdit[];
  readonly rest: readonly CibEdit[];
}

/** For edits that end fencing by watchdogs. Fencing is switched off first. If another kind replaces it, fencing is switched on at the end. */
export const watchdogOff = (live: Configuration, edits: readonly CibEdit[]): WatchdogOff | undefined => {
  if (!countsOnWatchdogs(live) || countsOnWatchdogs(editConfiguration(live, edits))) return undefined;
  const [timeout, others] = partition(edits, 'fencing-watchdog-timeout');
  const enabled = propertyPair(live.crmConfig, 'fencing-enabled');
  if (isFalse(enabled?.value)) return { first: timeout, rest: others };
  const [given, rest] = partition(others, 'fencing-enabled');
  const name = enabled?.name ?? 'stonith-enabled';
  const as = enabled?.value ?? 'true';
  return {
    first: [{ kind: 'set', section: 'crmConfig', name, value: 'false' }, ...timeout],
    rest: [
      ...rest,
      ...(given.length === 0 ? [{ kind: 'set', section: 'crmConfig', name, value: as } as const] : given),
    ].filter((edit) => !(isOf('fencing-enabled', edit) && edit.kind === 'set' && isFalse(edit.value))),
  };
};

/** Pacemaker sets this itself when sbd runs. A configuration that is tested earlier needs it. Otherwise it has fencing without any device. */
const haveWatchdog: CibEdit = { kind: 'set', section: 'crmConfig', name: 'have-watchdog', value: 'true' };

const partition = (edits: readonly CibEdit[], name: string): readonly [readonly CibEdit[], readonly CibEdit[]] => [
  edits.filter((edit) => isOf(name, edit)),
  edits.filter((edit) => !isOf(name, edit)),
];

const isOf = (name: string, edit: CibEdit): boolean =>
  (edit.kind === 'set' || edit.kind === 'unset') &&
  edit.section === 'crmConfig' &&
  canonicalProperty(edit.name) === name;
