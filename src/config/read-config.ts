/** Reads relais.yaml. Returns a ClusterConfig, or all faults with their places. */

import path from 'node:path';
import * as z from 'zod';
import { type Diagnostic, inOrder, isFault, note, warning } from '../diagnostic/diagnostic.ts';
import { readSections, type SectionsValue, sectionShape } from '../pacemaker/read-sections.ts';
import { withFenceDevices, writtenOut } from '../subjects/fencing/devices-in-file.ts';
import type { ClusterConfig } from './cluster-config.ts';
import { configurationRules } from './configuration-rules/configuration-rule-list.ts';
import { corosyncTogether } from './corosync-together.ts';
import { inspect } from './inspect.ts';
import { makeConfig } from './make-config.ts';
import { homesWithoutVolume } from './mirrored-folders.ts';
import { type GivenAddresses, readOutline, withGiven } from './read-outline.ts';
import { withTypingFaults } from './typed-text.ts';
import { readYaml } from './yaml-text.ts';

export interface ReadConfig {
  /** Absent when a diagnostic is a fault. */
  readonly config?: ClusterConfig;
  /** Instead of `config`, if each field is valid by itself. Only for finding more faults. */
  readonly faulty?: ClusterConfig;
  /** Faults and warnings, in the order of the file. */
  readonly diagnostics: readonly Diagnostic[];
}

/**
 * @param text the file's content.
 * @param file its path as the user gave it, `-` for standard input. Folders in the file are relative to it.
 * @param given addresses for nodes and services without one, as in a file for a lab.
 * @param cwd the folder that `file` is relative to; default: that of the process.
 */
export const readConfig = (text: string, file: string, given?: GivenAddresses, cwd = '.'): ReadConfig => {
  const { diagnostics, ...read } = readWhole(text, file, given, cwd);
  const explained = inOrder(withTypingFaults(text, file, diagnostics));
  if (read.config === undefined || !explained.some(isFault)) return { ...read, diagnostics: explained };
  return { faulty: read.config, diagnostics: explained };
};

const readWhole = (text: string, file: string, given: GivenAddresses | undefined, cwd: string): ReadConfig => {
  const written = readYaml(text, file);
  if (written.value === undefined) return { diagnostics: inOrder(written.diagnostics) };
  const yaml = given === undefined ? written : { ...written, value: withGiven(written.value, given) };
  const { content, draft, faults, advice } = inspect(yaml);
  const sections = content ?? soundSections(yaml.value);
  const spelt = sections && withFenceDevices(sections, content && writtenOut(content), yaml.keyPlace);
  const pacemaker = spelt && readSections(spelt.sections, spelt.placeOf);
  const found = inOrder([
    ...yaml.diagnostics,
    ...faults.map((each) => each.diagnostic),
    ...advice,
    ...(pacemaker?.diagnostics ?? []),
    ...(pacemaker === undefined ? [] : configurationRules.flatMap((rule) => rule(pacemaker, draft, yaml))),
  ]);
  if (content === undefined || pacemaker === undefined) return { diagnostics: abridged(found) };
  // Paths in the file start at its real place. Messages name it as the user did.
  const config = { ...makeConfig(content, pacemaker, yaml, path.resolve(cwd, file)), file };
  const diagnostics = inOrder([...found, ...corosyncTogether(config, yaml.keyPlace), ...homesWithoutVolume(config)]);
  return diagnostics.some(isFault)
    ? { faulty: config, diagnostics: abridged(diagnostics) }
    : { config, diagnostics: inOrder([...diagnostics, ...failoverHidden(config)]) };
};

/** A file with more faults is probably the wrong file. */
const mostTold = 100;

const abridged = (diagnostics: readonly Diagnostic[]): readonly Diagnostic[] => {
  if (diagnostics.length <= mostTold) return diagnostics;
  const rest = note('config/and-more', {
    place: diagnostics[mostTold]?.place,
    message: 'There are more problems.',
    remedy: 'Correct those above first, or check whether this is the right file.',
  });
  return [...diagnostics.slice(0, mostTold), rest];
};

const schema = z.object(sectionShape);

/** Returns the sections except the nodes. Undefined if one of them has a fault. */
const soundSections = (value: unknown): SectionsValue | undefined => schema.safeParse(value).data;

/** Corosync's default: corosync.conf(5). */
const corosyncToken = 3000;

/** Finds timings of `failover` without effect, because the file sets others under corosync:. This may happen after an import. */
const failoverHidden = ({ file, failover, pacemaker }: ClusterConfig): readonly Diagnostic[] => {
  const { corosync } = pacemaker ?? {};
  const totem = corosync?.whole.totem;
  if (corosync === undefined || typeof totem !== 'object' || totem === null || Array.isArray(totem)) return [];
  const written = (key: 'token' | 'consensus', silent: number): number | undefined => {
    if (!Object.hasOwn(totem, key)) return undefined;
    const value = (totem as Readonly<Record<string, unknown>>)[key];
    return value === null ? silent : Number(value);
  };
  const token = written('token', corosyncToken);
  const consensus = written('consensus', Math.ceil((token ?? failover.tokenMs) * 1.2));
  return (
    [
      ['token', token, failover.tokenMs],
      ['consensus', consensus, failover.consensusMs],
    ] as const
  ).flatMap(([key, inForce, wanted]) => {
    if (inForce === undefined || Number.isNaN(inForce) || inForce === wanted) return [];
    return [
      warning('config/failover-hidden', {
        message: `failover needs a ${key} of ${wanted} ms, but the corosync section sets ${inForce} ms.`,
        remedy: `Remove ${key} from corosync: totem:, so that failover decides.`,
        place: { file, line: corosync.lineOf(['corosync', 'totem', key]), column: 1 },
      }),
    ];
  });
};

/** Reads a file whose nodes have no addresses yet, as after an import of a CIB. They get addresses for documentation (RFC 5737), which the CIB does not show. */
export const readWithoutAddresses = (text: string, file: string): ReadConfig => {
  const read = readConfig(text, file);
  if (read.config !== undefined) return read;
  const { outline } = readOutline(text, file);
  if (outline === undefined || outline.services.some(({ address }) => address === undefined)) return read;
  const without = outline.nodes.filter(({ address }) => address === undefined);
  const given: GivenAddresses = {
    nodes: new Map(without.map(({ name }, index) => [name, `192.0.2.${index + 1}`])),
    services: new Map(),
  };
  return without.length === 0 ? read : readConfig(text, file, given);
};
