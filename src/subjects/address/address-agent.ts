/** ocf:relais:address sets an address on one node: see address.sh. */
import { programText } from '../../command/program-text.ts';

const functions = programText(import.meta.url, './address-functions.sh');

/** An agent is one file, so that no action meets the parts of two versions. They follow its first comment. */
export const withAddressFunctions = (agent: string, ...parts: readonly string[]): string =>
  agent.replace(/^(#.*\n)*/, (comment) => [comment, functions, ...parts, ''].join('\n'));

export const addressAgent = withAddressFunctions(
  programText(import.meta.url, './address.sh'),
  programText(import.meta.url, './address-actions.sh'),
);
