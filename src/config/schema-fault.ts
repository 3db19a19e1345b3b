/** Makes diagnostics from the faults that the schema finds: with a place, a reason and a remedy. */
import type * as z from 'zod';
import { type Diagnostic, fault } from '../diagnostic/diagnostic.ts';
import { nearest } from '../diagnostic/nearest.ts';
import { isSecretName } from '../formats/cib/secret-names.ts';
import { gluedKeyOf, noBlank } from './glued-keys.ts';
import { shown } from './grammar/grammar.ts';
import { lackingFields } from './schema/fields.ts';
import { fileSchema } from './schema/file-schema.ts';
import { exampleOf, keysOf, schemaAt } from './schema-at.ts';
import { fieldName, valueAt, type YamlPath } from './yaml-path.ts';
import type { YamlText } from './yaml-text.ts';

type Issue = z.core.$ZodIssue;

export interface SchemaFault {
  /** The faulty path. Nothing at or under it is valid. */
  readonly path: YamlPath;
  readonly diagnostic: Diagnostic;
  /** The value at that path, if there is one. */
  readonly value: unknown;
  /** The field that was probably meant, when this one is unknown. */
  readonly meant?: YamlPath;
}

export const schemaFaults = (issues: readonly Issue[], yaml: YamlText): SchemaFault[] => {
  const faults = issues
    .slice(0, mostLooked)
    .flatMap((issue) => faultsOf(issue, [], yaml))
    .map((each) => ({ ...each, value: valueAt(yaml.value, each.path) }));
  // For a misspelt key, do not also report the correct key as missing.
  const meant = new Set(faults.flatMap((each) => (each.meant === undefined ? [] : [JSON.stringify(each.meant)])));
  return faults.filter((each) => each.diagnostic.code !== 'config/missing' || !meant.has(JSON.stringify(each.path)));
};

/** Many more than are reported. A file with so many faults is probably the wrong file. */
const mostLooked = 1_000;

type Found = Omit<SchemaFault, 'value'>;

const faultsOf = (issue: Issue, above: YamlPath, yaml: YamlText): Found[] => {
  const path = [...above, ...issue.path];
  if (valueAt(yaml.value, path) === undefined) return [{ path, diagnostic: missing(path, yaml) }];
  switch (issue.code) {
    case 'unrecognized_keys':
      // readYaml has already reported __proto__.
      return issue.keys
        .filter((key) => key !== '__proto__')
        .slice(0, mostLooked)
        .map((key) => unknownKey([...path, key], yaml));
    case 'invalid_union': {
      const branch = meantBranch(issue.errors, valueAt(yaml.value, path));
      return (
        branch?.slice(0, mostLooked).flatMap((inner) => faultsOf(inner, path, yaml)) ?? [
          { path, diagnostic: wrongKind(path, yaml) },
        ]
      );
    }
    case 'invalid_key':
      return issue.issues
        .slice(0, mostLooked)
        .flatMap((inner) => faultsOf(inner, path, { ...yaml, valuePlace: yaml.keyPlace }));
    case 'custom':
      return [{ path, diagnostic: byGrammar(issue, path, yaml) }];
    case 'too_small':
    case 'too_big':
      return [{ path, diagnostic: outOfBounds(issue, path, yaml) }];
    default: {
      const choices = issue.code === 'invalid_value' ? issue.values.map(String) : [];
      return [{ path, diagnostic: wrongKind(path, yaml, choices) }];
    }
  }
};

/** Returns the faults of the branch of a union whose type matches the value. Among maps, one that knows all its keys comes first. */
const meantBranch = (branches: readonly (readonly Issue[])[], value: unknown): readonly Issue[] | undefined => {
  const fitting = branches.filter((issues) =>
    issues.every(
      (issue) =>
        issue.path.length > 0 ||
        (issue.code !== 'invalid_type' && (issue.code !== 'invalid_value' || typeof value === 'string')),
    ),
  );
  const isUnknownKey = ({ code, path }: Issue): boolean => code === 'unrecognized_keys' && path.length === 0;
  return fitting.find((issues) => !issues.some(isUnknownKey)) ?? fitting[0];
};

const byGrammar = (issue: Extract<Issue, { code: 'custom' }>, path: YamlPath, yaml: YamlText): Diagnostic =>
  fault(String(issue.params?.code), {
    place: yaml.valuePlace(path),
    message: `${fieldName(path)}: ${issue.message}`,
    remedy: String(issue.params?.remedy),
  });

const unknownKey = (path: YamlPath, yaml: YamlText): Found => {
  const key = String(path.at(-1));
  const place = yaml.keyPlace(path);
  const parent = path.slice(0, -1);
  const schemas = schemaAt(fileSchema, parent);
  const known = keysOf(schemas);
  const why = schemas.map((schema) => lackingFields.get(schema)?.[key]).find((each) => each !== undefined);
  // In `password: {x}`, x is the password.
  const isSecret = parent.some((step) => isSecretName(String(step)));
  const meant = why === undefined ? (nearest(key, known) ?? withSameStem(key, known)) : undefined;
  const otherwise = rightPlace(key, parent) ?? `Use one of ${known.join(', ')}, or take it out.`;
  const diagnostic = fault('config/unknown-key', {
    place,
    message: `${fieldName(parent)} has no field ${isSecret ? 'like this one' : shown(key)}${meant === undefined ? '.' : `; did you mean “${meant}”?`}`,
    remedy: isBareSet(parent)
      ? 'Make the set an item of a list, with a dash before it: - nvpairs: …'
      : why !== undefined
        ? `Remove ${key}. ${why}.`
        : meant === undefined
          ? otherwise
          : `Write ${meant}.`,
  });
  return { path, diagnostic, ...(meant !== undefined && { meant: [...parent, meant] }) };
};

/** `migrations` for `migrate`. */
const withSameStem = (key: string, known: readonly string[]): string | undefined => {
  const [only, second] = known.filter((each) => key.length > 6 && each.startsWith(key.slice(0, 6)));
  return second === undefined ? only : undefined;
};

/** For a field of the web server at a site, and for a field of a site at its service or web server. */
const rightPlace = (key: string, parent: YamlPath): string | undefined => {
  const isAt = (...path: YamlPath): boolean => keysOf(schemaAt(fileSchema, path)).includes(key);
  if (parent.at(-2) === 'sites' && isAt(...parent.slice(0, -2))) return 'Move it up, next to sites.';
  return isAt(...parent, 'sites', 'site.test') || isAt(...parent, 'nginx', 'sites', 'site.test')
    ? 'Move it down, into one of the sites.'
    : undefined;
};

/** Whether a map of names and values has `nvpairs`, which belongs into a list of sets. */
const isBareSet = (path: YamlPath): boolean =>
  path.at(-1) === 'nvpairs' && keysOf(schemaAt(fileSchema, [...path.slice(0, -1), 0])).includes('nvpairs');

const missing = (path: YamlPath, yaml: YamlText): Diagnostic =>
  fault('config/missing', {
    place: yaml.keyPlace(path.slice(0, -1)),
    message: `${fieldName(path.slice(0, -1))} has no ${shown(String(path.at(-1)))}, which it needs.`,
    remedy: `Add it, such as: ${exampleOf(path)}`,
  });

const outOfBounds = (
  issue: Extract<Issue, { code: 'too_small' | 'too_big' }>,
  path: YamlPath,
  yaml: YamlText,
): Diagnostic => {
  const bound = issue.code === 'too_big' ? `at most ${issue.maximum}` : `at least ${issue.minimum}`;
  const what = issue.origin === 'array' ? `${bound} of them` : bound;
  return fault('config/out-of-bounds', {
    place: yaml.valuePlace(path),
    message: `${fieldName(path)} takes ${what}.`,
    remedy: `Write it so: ${exampleOf(path)}`,
  });
};

const wrongKind = (path: YamlPath, yaml: YamlText, choices: readonly string[] = []): Diagnostic => {
  const value = valueAt(yaml.value, path);
  const example = exampleOf(path);
  // A map is required there.
  const glued = typeof value === 'string' && /: \{/.test(example) ? gluedKeyOf(value) : undefined;
  if (glued !== undefined) return noBlank(glued, yaml.valuePlace(path));
  const meant = typeof value === 'string' ? nearest(value, choices) : undefined;
  const needsUnit = typeof value === 'number' && /\d(ms|s)$/.test(example);
  return fault('config/wrong-kind', {
    place: value === null ? yaml.keyPlace(path) : yaml.valuePlace(path),
    message: `${fieldName(path)} can’t be ${kindOf(value)}${meant === undefined ? '.' : `; did you mean “${meant}”?`}`,
    remedy:
      meant !== undefined
        ? `Write ${meant}.`
        : path.length === 0
          ? 'Write a first one: relais init. Or name the file that you mean.'
          : isListOfWords(value, example) && !isSecretName(String(path.at(-1)))
            ? `Write a list: ${String(path.at(-1))}: [${value
                .trim()
                .split(/[\s,]+/)
                .join(', ')}]`
            : needsUnit
              ? `Write its unit: ${String(path.at(-1))}: ${value}ms.`
              : choices.length > 1
                ? `Write one of ${choices.join(', ')}.`
                : example.endsWith('…')
                  ? 'Write a single word or figure there.'
                  : `Write it so: ${example}`,
  });
};

/** `packages: php-mysql php-gd` instead of a list. */
const isListOfWords = (value: unknown, example: string): value is string =>
  typeof value === 'string' && /^[\w-]+: \[ [\w.-]+/.test(example) && /^\s*[\w./+-]+([\s,]+[\w./+-]+)*\s*$/.test(value);

const kindOf = (value: unknown): string => {
  if (value === null) return 'empty';
  if (Array.isArray(value)) return value.length === 0 ? 'an empty list' : 'a list like this';
  if (typeof value === 'object') return 'a map like this';
  if (typeof value === 'string') return shown(value);
  return `the ${typeof value === 'number' ? 'figure' : 'truth value'} ${String(value)}`;
};
