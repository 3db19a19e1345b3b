/** Finds the line of the file for each error that Pacemaker's tools report about a CIB. */

import { type Command, type CommandResult, command, withStdin, withTimeout } from '../command/command.ts';
import type { ClusterConfig } from '../config/cluster-config.ts';
import { type Diagnostic, fault, type Place } from '../diagnostic/diagnostic.ts';
import { visible } from '../diagnostic/text-width.ts';
import { schemaFiles } from '../facts/cib.ts';
import { parseCib } from '../formats/cib/cib-xml.ts';
import { isMention } from '../formats/cib/schema/dangling-references.ts';
import { validateCib } from '../formats/cib/schema/validate-cib.ts';
import { attributeOf, type XmlElement } from '../formats/xml/element.ts';
import { parseXml } from '../formats/xml/parse-xml.ts';
import type { Host } from '../hosts/host.ts';
import { originsInFile } from '../plan/desired.ts';
import type { Origins } from '../plan/origins.ts';

export interface Complaint {
  readonly text: string;
  readonly place?: Place;
}

const maxComplaints = 12;

/** @param output output of crm_verify or crm_simulate. @param cib their input. */
export const complaintsOf = (output: string, cib: string, config: ClusterConfig): readonly Complaint[] => {
  const lines = [...new Set(output.split('\n').map(plain))].filter((line) => line !== '' && !saysNothing.test(line));
  if (lines.length === 0) return [];
  const origins = originsInFile(config);
  return lines.slice(0, maxComplaints).map((text) => {
    const place = placeOfLine(text, cib, origins) ?? placeOfUnknown(text, cib, origins) ?? placeIn(text, origins);
    return { text: text.replace(/^\S*\.xml:(\d+):/, 'line $1 of the CIB:'), ...(place && { place }) };
  });
};

/** Maps a line of the CIB to the line of the file that caused it. */
export const placesOfCibLines = (cib: string, config: ClusterConfig): ((line: number) => Place | undefined) => {
  const { ofId } = originsInFile(config);
  const { root } = parseXml(cib, 'cib.xml');
  return (line) => (root === undefined ? undefined : originIn(root, ofId, onLine(line, cib)));
};

/** Removes the function name and the severity. */
const plain = (line: string): string =>
  visible(line)
    .trim()
    .replace(/^(\([^)]*\)\s*)?(error|warning|notice|crit)\s*:\s*/, '');

/** Lines that only say that there are errors. */
const saysNothing =
  /^crm_(verify|simulate): |CIB did not pass schema validation|^Configuration invalid|^-V may provide|^(Errors|Warnings) found/;

/** Finds an id or an operation key such as `web-ip_monitor_10000` in a message. Words with digits or signs come first: they are more likely ids. */
const placeIn = (text: string, { ofId }: Origins): Place | undefined =>
  [...text.matchAll(/[A-Za-z_][\w.-]*/g)]
    .map(([word]) => word.replace(/[.-]+$/, '').replace(/_(migrate_to|migrate_from|[a-z-]+)_\d+$/, ''))
    .toSorted((one, other) => Number(isPlainWord(one)) - Number(isPlainWord(other)))
    .flatMap((name) => ofId(name) ?? [])[0];

const isPlainWord = (word: string): boolean => /^[A-Za-z]+$/.test(word);

/** Reads `cib.xml:32: element rsc_location: …` and finds the element with this name on this line, or the element around it. */
const placeOfLine = (text: string, cib: string, { ofId }: Origins): Place | undefined => {
  const [, line, name] = /^\S*:(\d+): element ([\w-]+):/.exec(text) ?? [];
  if (line === undefined) return undefined;
  const unknown = unknownId(text);
  const isOn = onLine(Number(line), cib);
  return originOf(
    cib,
    ofId,
    (element) => element.name === name && isOn(element) && (unknown === undefined || refersTo(element, unknown)),
  );
};

/** Tells whether an element begins on a line, counted from 1. */
const onLine = (line: number, cib: string): ((element: XmlElement) => boolean) => {
  const starts = [0, ...[...cib.matchAll(/\n/g)].map(({ index }) => index + 1)];
  const [from, to] = [starts[line - 1] ?? cib.length, starts[line] ?? cib.length];
  return ({ span }) => span !== undefined && span.start >= from && span.start < to;
};

/** For Pacemaker 3.0, which reports no line. */
const placeOfUnknown = (text: string, cib: string, { ofId }: Origins): Place | undefined => {
  const unknown = unknownId(text);
  return unknown === undefined ? undefined : originOf(cib, ofId, (element) => refersTo(element, unknown));
};

const unknownId = (text: string): string | undefined => /unknown ID "([^"]*)"/.exec(text)?.[1];

const refersTo = ({ attributes }: XmlElement, id: string): boolean =>
  attributes.some(({ name, value }) => value === id && name !== 'id' && name !== 'value');

const originOf = (cib: string, ofId: Origins['ofId'], isMeant: (element: XmlElement) => boolean): Place | undefined => {
  const { root } = parseXml(cib, 'cib.xml');
  return root === undefined ? undefined : originIn(root, ofId, isMeant);
};

/** Returns the place of the first matching element, or of the element around it if the file does not know its id. */
const originIn = (
  root: XmlElement,
  ofId: Origins['ofId'],
  isMeant: (element: XmlElement) => boolean,
): Place | undefined => {
  const look = (element: XmlElement, around: Place | undefined): Place | undefined => {
    const own = isMention(element) ? undefined : attributeOf(element, 'id');
    const place = ofId(own ?? '') ?? around;
    if (isMeant(element) && place !== undefined) return place;
    for (const child of element.children) {
      const found = child.kind === 'element' ? look(child, place) : undefined;
      if (found !== undefined) return found;
    }
    return undefined;
  };
  return look(root, undefined);
};

/** @param refusal the tool's answer. @throws HostError if the connection is lost */
export const traceComplaints = async (
  refusal: CommandResult,
  text: string,
  config: ClusterConfig,
  host: Host,
  signal?: AbortSignal,
): Promise<readonly Complaint[]> => {
  const told = complaintsOf(`${refusal.stderr}\n${refusal.stdout}`, text, config);
  const { cib } = parseCib(text);
  if (cib === undefined || told.some(({ place }) => place !== undefined)) return told;
  const answer = await host.run(schemaFiles.ask, signal === undefined ? {} : { signal });
  const found = await validateCib(cib, schemaFiles.read(answer));
  const placeOf = placesOfCibLines(text, config);
  const traced = found.flatMap(({ severity, message, place: at }): Complaint[] => {
    const place = severity === 'error' && at !== undefined ? placeOf(at.line) : undefined;
    return place === undefined ? [] : [{ text: message, place }];
  });
  return traced.length === 0 ? told : traced;
};

interface Refusal {
  readonly code: 'plan/refused-by-pacemaker' | 'apply/refused-by-pacemaker';
  /** A sentence about what was changed, or that nothing was. */
  readonly changed: string;
  /** The place to use if no error has one. */
  readonly origin?: Place | undefined;
}

/** Reports that Pacemaker refuses a CIB, at the line of the file that caused it. */
export const refusedByPacemaker = (
  host: string,
  complaints: readonly Complaint[],
  { code, changed, origin }: Refusal,
): Diagnostic => {
  const placed = complaints.find(({ place }) => place !== undefined)?.place;
  return fault(code, {
    host,
    message:
      placed === undefined
        ? 'Pacemaker would refuse the new configuration. The cause is not in the file.'
        : 'Pacemaker refuses the configuration that the file describes.',
    remedy: `${placed === undefined ? 'To find the object, type on that node: crm_verify --live-check -V.' : 'Change or remove the setting that Pacemaker names, at this line.'} ${changed}`,
    place: placed ?? origin,
    ...(complaints.length === 0 ? {} : { detail: complaints.map(lineOf).join('\n') }),
  });
};

const lineOf = ({ text, place }: Complaint): string =>
  place === undefined ? text : `${place.file}:${place.line}: ${text}`;

/** The last line of Pacemaker 2.1.5 and 3.0.0 if there are only warnings. Such a CIB is accepted. Must not contain single quotes. */
const warningsAlone = '^crm_verify: Warnings found|^Configuration invalid (with warnings)';

/** Shell code that succeeds if Pacemaker accepts the CIB in `$work/verified.xml`. Its messages are in `$work/output`. */
export const verifyInShell = `{ crm_verify --verbose --xml-file "$work/verified.xml" 2>"$work/output" ||
  grep -q '${warningsAlone.replaceAll('|', '\\|')}' "$work/output"; }`;

/** Prints the errors to stderr. Takes 60 ms for a CIB of 0.8 MB. */
export const verifyCommand = (cib: string): Command =>
  withTimeout(withStdin(command('crm_verify', '--verbose', '--xml-pipe'), cib), 30_000);

/** Tells from the command's answer whether Pacemaker accepts the CIB. */
export const isSound = ({ exitCode, stderr }: CommandResult): boolean =>
  exitCode === 0 || new RegExp(warningsAlone.replace(/[()]/g, '\\$&'), 'm').test(stderr);

/**
 * An awk program that removes the status from a CIB, because crm_verify should only judge the configuration. With the status, Pacemaker 2.1.5
 * reports each warning of the scheduler as an error, for example an operation that failed once.
 */
export const withoutStatus = '/<status[ >]/ { on = 1; print "<status/>" } !on { print } /<\\/status>/ { on = 0 }';
