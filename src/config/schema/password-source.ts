/** Where the controller finds a password. */
import { textOf } from '../grammar/grammar.ts';

/** The source of a password. If relais asks for it, the question shows the name of the variable. */
export type PasswordSource = string | { readonly env: string } | { readonly file: string };

export const variable = textOf({
  code: 'config/bad-variable',
  why: (text) =>
    /^[A-Za-z_][A-Za-z0-9_]{0,99}$/.test(text) ? undefined : 'is not a valid name of an environment variable',
  pattern: '^[A-Za-z_][A-Za-z0-9_]{0,99}$',
  remedy: 'Use letters, digits and _: env: BMC_PASSWORD.',
});
