/** `providers:` has the secrets for the interfaces of providers, and `provider:` at an address names one of them. */
import * as z from 'zod';
import { textOf } from '../../config/grammar/grammar.ts';
import { described, path } from '../../config/schema/fields.ts';
import { type PasswordSource, variable } from '../../config/schema/password-source.ts';
import { parseIp } from '../../net/ip.ts';
import { word } from '../../pacemaker/word.ts';
import { type ProviderName, providerKind, providerNames } from '../provider-kinds.ts';

/** The fields of one provider in the file. */
type ProviderValue = Readonly<Record<string, PasswordSource | string>> & { readonly url?: string };

const secretOf = (about: string, example: string) =>
  described(
    z.union([
      z.strictObject({ env: described(variable, 'The environment variable with the value.', example) }),
      z.strictObject({
        file: described(path('Write the path of a file with the value.'), 'The file with the value.', './token'),
      }),
      word,
    ]),
    `${about} On the nodes, only root can read it.`,
    { env: example },
  );

/** It becomes a part of an address in the web. */
const setting = (possible?: readonly string[]) => {
  const pattern = possible === undefined ? '^[a-z][a-z0-9-]{0,30}$' : `^(?:${possible.join('|')})$`;
  return textOf({
    code: 'config/bad-region',
    why: (text) => (new RegExp(pattern).test(text) ? undefined : 'is not the name of a region'),
    pattern,
    remedy:
      possible === undefined
        ? 'Write it as the provider does: eu-central-1.'
        : `Write one of these: ${possible.join(', ')}.`,
  });
};

const url = textOf({
  code: 'config/bad-provider-url',
  why: (text) => {
    const { scheme, host = '' } =
      /^(?<scheme>https?):\/\/(?<host>[\w.-]+|\[[\da-fA-F:]+\])(:\d+)?(\/[\w./-]*)?$/.exec(text)?.groups ?? {};
    if (scheme === undefined) return 'is not a URL';
    const range = parseIp(host.replace(/^\[|\]$/g, ''))?.range() ?? 'a name';
    return scheme === 'https' || ['private', 'loopback', 'uniqueLocal'].includes(range)
      ? undefined
      : 'has no https, so others could read the secrets on the way';
  },
  remedy: 'Write it with https, and with its version: https://api.hetzner.cloud/v1.',
});

const providerFields = (name: ProviderName) => {
  const { title, secrets, settings = {} } = providerKind(name);
  return described(
    z.strictObject({
      ...Object.fromEntries(Object.entries(secrets).map(([key, [about, example]]) => [key, secretOf(about, example)])),
      ...Object.fromEntries(
        Object.entries(settings).map(([key, [about, example, possible]]) => [
          key,
          described(setting(possible), about, example),
        ]),
      ),
      url: described(
        url,
        'Another address of its interface, such as a proxy.',
        'https://proxy.example.org/v1',
      ).optional(),
    }),
    `${title}.`,
  );
};

export const providersSchema = described(
  z.strictObject(
    Object.fromEntries(providerNames.map((name) => [name, providerFields(name).optional()])),
  ) as unknown as z.ZodType<Partial<Readonly<Record<ProviderName, ProviderValue>>>>,
  'Providers of rented servers, with what their interface needs. The nodes use it to move addresses that have provider:, and with fencing: provider to cut the power of a lost node.',
  { hetzner: { token: { env: 'HCLOUD_TOKEN' } } },
);

export const providerNameSchema = described(
  z.enum(providerNames),
  'The provider of the servers, which sends the visitors of this address to one of them. It needs an entry under providers:.',
  'hetzner',
);
