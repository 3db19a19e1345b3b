/** Rules about `providers:` and the parts of the file that need it. */
import type { Rule } from '../../config/draft.ts';
import { valueAt } from '../../config/yaml-path.ts';
import { type Diagnostic, fault } from '../../diagnostic/diagnostic.ts';
import { type ProviderName, providerKind, providerNames } from '../provider-kinds.ts';

/** The lines that a provider needs, for a remedy. */
export const providerLines = (name: ProviderName): string => {
  const { secrets, settings = {} } = providerKind(name);
  const fields = [
    ...Object.entries(secrets).map(([key, [, variable]]) => `${key}: { env: ${variable} }`),
    ...Object.entries(settings).map(([key, [, example]]) => `${key}: ${example}`),
  ];
  return `providers: { ${name}: { ${fields.join(', ')} } }`;
};

const isName = (name: unknown): name is ProviderName => providerNames.some((one) => one === name);

const providersIn = (value: unknown): readonly ProviderName[] =>
  Object.keys((valueAt(value, ['providers']) ?? {}) as object).filter(isName);

/** An address that a provider moves needs that provider's entry, and all addresses of a service move the same way. */
export const addressHasProvider: Rule = ({ services }, yaml) => {
  const known = providersIn(yaml.value);
  return services.flatMap(({ name, addresses }): readonly Diagnostic[] => {
    const given = addresses.map(({ path }) => {
      const at = path.at(-1) === 'ip' ? path.slice(0, -1) : path;
      return { at, provider: valueAt(yaml.value, [...at, 'provider']) };
    });
    const [first] = given;
    const other = given.find(({ provider }) => provider !== first?.provider);
    if (first !== undefined && other !== undefined) {
      return [
        fault('config/addresses-move-differently', {
          place: yaml.valuePlace(other.at),
          message: `The addresses of ${name} move in different ways, but they must move together.`,
          remedy: 'Write the same provider: at all of them. Or add a separate service for this one.',
        }),
      ];
    }
    if (!isName(first?.provider) || known.includes(first.provider)) return [];
    return [
      fault('config/provider-missing', {
        place: yaml.valuePlace([...first.at, 'provider']),
        message: `relais cannot use the interface of ${providerKind(first.provider).title}, because the file has no login for it.`,
        remedy: `Add: ${providerLines(first.provider)}`,
      }),
    ];
  });
};

export const fencingHasProvider: Rule = (_draft, yaml) => {
  if (valueAt(yaml.value, ['fencing']) !== 'provider') return [];
  const known = providersIn(yaml.value);
  if (known.length === 1) return [];
  return [
    fault('config/which-provider', {
      place: yaml.valuePlace(['fencing']),
      message: `With fencing: provider, the file needs one provider under providers. It has ${known.length === 0 ? 'none' : known.join(' and ')}.`,
      remedy: known.length === 0 ? `Add, for example: ${providerLines('hetzner')}` : 'Remove the other ones.',
    }),
  ];
};
