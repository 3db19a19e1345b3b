/** `accept:` in relais.yaml: differences from Docker that the admin knows. */
import { type Diagnostic, fault, warning } from '../../diagnostic/diagnostic.ts';
import type { Difference } from './compose-schema.ts';
import type { Reading } from './reading.ts';

interface Found extends Pick<Diagnostic, 'message' | 'remedy' | 'place'> {
  readonly severity: 'error' | 'warning';
  /** Begins the sentence that offers `accept:`. */
  readonly otherwise?: string;
}

/** @param name of the service or the network, so that the same difference of another one is reported again */
export const unlessAccepted = (
  { wishes: { accept = [] } }: Reading,
  difference: Difference,
  name: string,
  { otherwise = 'To run it as it is', severity, remedy, ...found }: Found,
): readonly Diagnostic[] => {
  const word = `${difference}:${name.replaceAll(/[^\w.-]/g, '-').slice(0, 200)}`;
  if (accept.includes(word)) return [];
  const line = accept.length === 0 ? `write under compose: accept: [${word}]` : `add to accept: ${word}`;
  const report = severity === 'error' ? fault : warning;
  return [report(`compose/${difference}`, { ...found, remedy: `${remedy}\n${otherwise}, ${line}` })];
};
