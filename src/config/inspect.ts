/** Checks the content of the file: first each field, then the rules about several fields. */
import type { Diagnostic } from '../diagnostic/diagnostic.ts';
import { serviceKinds } from '../subjects/service-kinds.ts';
import { type Draft, draftOf } from './draft.ts';
import { rules } from './rules/rule-list.ts';
import { type FileContent, fileSchema } from './schema/file-schema.ts';
import { type SchemaFault, schemaFaults } from './schema-fault.ts';
import type { YamlPath } from './yaml-path.ts';
import type { YamlText } from './yaml-text.ts';

interface Inspection {
  /** Absent when a field has a fault. */
  readonly content?: FileContent;
  readonly draft: Draft;
  /** Faults in single fields. */
  readonly faults: readonly SchemaFault[];
  /** Faults and warnings about several fields. */
  readonly advice: readonly Diagnostic[];
}

export const inspect = (yaml: YamlText): Inspection => {
  const parsed = fileSchema.safeParse(yaml.value);
  const faults = parsed.success ? [] : schemaFaults(parsed.error.issues, yaml);
  const faulty = new Set(faults.map((each) => keyOf(each.path)));
  const isSound: Draft['isSound'] = (path) => !path.some((_step, at) => faulty.has(keyOf(path.slice(0, at + 1))));
  const kinds = serviceKinds.map(({ name }) => name);
  const draft = draftOf(yaml.value, isSound, kinds);
  const advice = rules.flatMap((rule) => rule(draft, yaml));
  return { ...(parsed.success && { content: parsed.data }), draft, faults: withoutEffects(faults), advice };
};

/** A rule about a whole map does not see a misspelt field, and would report it as missing. */
const withoutEffects = (faults: readonly SchemaFault[]): readonly SchemaFault[] => {
  const unknown = faults.filter(({ diagnostic }) => diagnostic.code === 'config/unknown-key');
  const maps = new Set(unknown.map(({ path }) => keyOf(path.slice(0, -1))));
  return faults.filter(({ path }) => !maps.has(keyOf(path)));
};

const keyOf = (path: YamlPath): string => JSON.stringify(path);
