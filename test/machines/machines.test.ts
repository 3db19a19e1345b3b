/**
 * Each relais.yaml here → all that it asks for on each machine, the arbiter included. Every element of every subject is in it, and every object of
 * Pacemaker as crm shows it, so that none can be lost unnoticed. Programs have tests of their own, so the text has only their names, modes and owners.
 * `vitest run --project pure test/machines -u` writes it again.
 */
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { readConfig } from '../../src/config/read-config.ts';
import { renderDiagnostics } from '../../src/diagnostic/render.ts';
import { cibToCrm } from '../../src/extras/import/crmsh/from-cib/cib-to-crm.ts';
import { printCrm } from '../../src/extras/import/crmsh/print/print-crm.ts';
import { arbiterState } from '../../src/plan/arbiter-state.ts';
import { desiredState } from '../../src/plan/desired.ts';
import type { Element, FileElement } from '../../src/plan/element.ts';
import { withoutContent } from '../../src/subjects/service-kind.ts';

const files = readdirSync(import.meta.dirname).filter((name) => name.endsWith('.yaml'));

/** Without comments, which may be put in other words. */
const linesOf = (text: string): readonly string[] =>
  text.split('\n').filter((line) => line.trim() !== '' && !/^\s*(?:#|\/\/)/.test(line));

const textOfElement = (id: string, { kind: _kind, node: _node, origin: _origin, ...element }: Element): string => {
  const isProgram =
    'content' in element &&
    ((element.mode & 0o111) !== 0 ||
      ('path' in element && /^\/usr\/(local\/lib\/relais|lib\/ocf)\//.test(element.path)));
  const fields = Object.entries(element).flatMap(([name, value]) => {
    if (name === 'programs' && id === 'node-package')
      return (value as readonly FileElement[]).map((each) => `  ${path.basename(each.path)}`).toSorted();
    if (value === undefined || id.endsWith(` ${value}`) || name === 'make' || id === 'node-package') return [];
    if (name === 'content' && isProgram) return [];
    if (name === 'mode') return [`  mode: ${Number(value).toString(8)}`];
    if (name === 'names') return [`  ${[...value].toSorted().join(' ')}`];
    const text = typeof value === 'string' ? value : JSON.stringify(value);
    if (name === 'content') return linesOf(text).map((line) => `  | ${line}`);
    // What else has several lines is a program, or stands in a file as well.
    return text.includes('\n') ? [] : [`  ${name}: ${text}`];
  });
  return [id, ...fields, ''].join('\n');
};

it.each(files)('%s brings this to each machine', async (name) => {
  const text = readFileSync(path.join(import.meta.dirname, name), 'utf8');
  const { config, diagnostics } = readConfig(text, 'relais.yaml');
  if (config === undefined) throw new Error(renderDiagnostics(diagnostics, { sourceOf: () => text, colour: false }));
  const { nodes, configuration } = desiredState(config, withoutContent);
  const machines = [...nodes, ...arbiterState(config).nodes];
  const wanted = machines.flatMap(([machine, elements]) =>
    [...elements].map(([id, element]) => ({ machine, text: textOfElement(id, element) })),
  );
  const alike = Map.groupBy(
    wanted.toSorted((a, b) => (a.text < b.text ? -1 : 1)),
    (each) => each.text,
  );
  const printed = [...alike].map(([each, on]) => `${on.map(({ machine }) => machine).join(', ')}: ${each}`).join('');
  const objects = configuration === undefined ? '' : printCrm(cibToCrm(configuration).configuration);
  await expect(`${printed}Pacemaker:\n${objects}`.replaceAll(process.cwd(), '.')).toMatchFileSnapshot(
    name.replace('.yaml', '.txt'),
  );
});
