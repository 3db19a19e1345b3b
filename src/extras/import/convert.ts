/** Converts a file between a CIB, crm commands and corosync.conf. Changes nothing. */

import type { ActionEnvironment } from '../../actions/action-context.ts';
import { nothingIn, readSource, wrongFormat } from '../../actions/read-source.ts';
import { validateText } from '../../actions/validate.ts';
import { type Diagnostic, isFault } from '../../diagnostic/diagnostic.ts';
import { rememberSource } from '../../diagnostic/source-texts.ts';
import { type Loses, parseCib } from '../../formats/cib/cib-xml.ts';
import { indistinctObjects } from '../../formats/cib/indistinct-objects.ts';
import type { Configuration } from '../../formats/cib/model/cib.ts';
import { oldConstructs } from '../../formats/cib/schema/old-constructs.ts';
import { placeOfAttribute } from '../../formats/xml/element.ts';
import { withNodeids } from '../../pacemaker/nodes.ts';
import { seedCib } from '../../plan/seed-cib.ts';
import { commentsLeft } from './comments-left.ts';
import { cibToCorosync, corosyncToCib } from './convert-corosync.ts';
import { cibToCrm } from './crmsh/from-cib/cib-to-crm.ts';
import { parseCrm } from './crmsh/parse/parse-crm.ts';
import { printCrm } from './crmsh/print/print-crm.ts';
import { crmToCib } from './crmsh/to-cib/crm-to-cib.ts';
import { withoutPlace } from './file-of.ts';
import { withoutPrompts } from './without-prompts.ts';

type Language = 'cib' | 'corosync' | 'crm';

export interface ConvertOptions {
  readonly from: Language;
  readonly to: Language;
  /** Folder with Pacemaker's schemas, for reading a CIB. */
  readonly schemas?: string;
}

interface Written {
  /** Absent when a diagnostic is a fault. */
  readonly text?: string;
  readonly diagnostics: readonly Diagnostic[];
  /** How many comments of a CIB it contains. */
  readonly comments?: number;
}

/** @param file `-` for standard input. @returns no text when a diagnostic is a fault */
export const convertFile = async (
  file: string,
  { from, to, schemas }: ConvertOptions,
  context: ActionEnvironment,
): Promise<Written> => {
  const source = await readSource(file, context, 'other');
  if (typeof source !== 'string') return { diagnostics: [source] };
  const text = from === 'cib' ? withoutPrompts(source) : source;
  if (text.trim() === '') return { diagnostics: [nothingIn(file)] };
  rememberSource(file, text);
  const read = readers[from](text, file, to);
  const wrong = read.diagnostics.some(isFault) ? wrongFormat({ text, file, from, verb: 'convert' }) : undefined;
  if (wrong !== undefined) return { diagnostics: [wrong] };
  const { configuration } = read;
  const diagnostics = [
    ...(from === 'cib' ? await validateText(text, file, context, schemas) : []),
    ...read.diagnostics,
  ];
  if (configuration === undefined || diagnostics.some(isFault)) return { diagnostics };
  if (from === to) return { text, diagnostics };
  const written = writers[to](configuration, file);
  const left =
    written.text === undefined
      ? []
      : commentsLeft(text, file, from, { verb: 'convert', text: written.text, kept: written.comments });
  return { text: written.text, diagnostics: [...diagnostics, ...(read.lost ?? []), ...written.diagnostics, ...left] };
};

interface Read {
  readonly configuration?: Configuration;
  readonly diagnostics: readonly Diagnostic[];
  /** Parts that a CIB can't express; reported unless the text is printed unchanged. */
  readonly lost?: readonly Diagnostic[];
}

/** Unknown parts of a CIB that each target format loses. The crm shell keeps whole objects as XML. */
const losses: Readonly<Record<Language, Loses>> = {
  cib: () => () => false,
  corosync: () => () => true,
  crm: withoutPlace,
};

const readers: Readonly<Record<Language, (text: string, file: string, to: Language) => Read>> = {
  cib: (text, file, to) => {
    const { cib, diagnostics } = parseCib(text, file, losses[to]);
    return {
      ...(cib && { configuration: cib.configuration }),
      diagnostics: [
        ...diagnostics,
        ...(cib === undefined ? [] : [...indistinctObjects(cib.configuration, file), ...oldConstructs(cib, file)]),
      ],
    };
  },
  corosync: corosyncToCib,
  crm: (text, file) => {
    const parsed = parseCrm(text, file);
    const { configuration, diagnostics } = crmToCib(parsed.configuration, { broken: parsed.broken });
    return { configuration: withNodeids(configuration), diagnostics: [...parsed.diagnostics, ...diagnostics] };
  },
};

const writers: Readonly<Record<Language, (configuration: Configuration, file: string) => Written>> = {
  cib: (configuration) => ({ text: seedCib(configuration), diagnostics: [] }),
  corosync: cibToCorosync,
  crm: (configuration, file) => {
    const told = cibToCrm(configuration, {
      placeOf: ({ source }, attribute = '') => placeOfAttribute(source, attribute, file),
    });
    return { text: printCrm(told.configuration), diagnostics: told.diagnostics, comments: told.comments };
  },
};
