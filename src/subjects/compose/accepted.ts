/** `accept:` in relais.yaml: differences from Docker that the admin knows. */
import { howToAccept } from '../../config/accept.ts';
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
  { wishes: { accept = [] }, accepted }: Reading,
  difference: Difference,
  name: string,
  { otherwise = 'To run it as it is', severity, remedy, ...found }: Found,
): readonly Diagnostic[] => {
  const word = `${difference}:${name.replaceAll(/[^\w.-]/g, '-').slice(0, 200)}`;
  if (accept.includes(word) || accepted?.includes(word)) return [];
  const report = severity === 'error' ? fault : warning;
  return [
    report(`compose/${difference}`, { ...found, remedy: `${remedy}\n${otherwise}, ${howToAccept(accepted, word)}` }),
  ];
};
