/**
 * Reads the chains in the output of `nft list ruleset`. Not from `--json`: nftables 1.0.6 of Debian 12 prints other text in
 * the place of a table's flags there, so a dormant table would look active.
 */
import { type AddressRange, parseRange } from './allow-rule.ts';
import { type Chain, type Choice, type Conditions, type PortRange, parsePorts, type Rule } from './rule.ts';

export interface NftChain extends Chain {
  /** Such as inet, ip, ip6. */
  readonly family: string;
  readonly table: string;
  readonly name: string;
  /** The chain filters incoming packets for this host. */
  readonly input: boolean;
}

/** Returns the chains of each table, by `FAMILY TABLE`. Dormant tables are left out, and the one of cluster-ports.ts. */
export const readNft = (lines: readonly string[]): ReadonlyMap<string, ReadonlyMap<string, NftChain>> => {
  const tables = new Map<string, Map<string, NftChain>>();
  let table: string | undefined;
  let chain: { name: string; input: boolean; policy?: 'accept' | 'drop'; rules: Rule[]; count: number } | undefined;
  for (const line of wholeLines(lines)) {
    const opensTable = /^table (\S+) (\S+) \{/.exec(line);
    const opensChain = /^\tchain (\S+) \{/.exec(line);
    if (opensTable !== null) {
      table = `${opensTable[1]} ${opensTable[2]}`;
      if (opensTable[2] !== 'relais_ports') tables.set(table, new Map());
    } else if (/^\tflags .*\bdormant\b/.test(line) && table !== undefined) {
      tables.delete(table);
      table = undefined;
    } else if (opensChain !== null) {
      chain = { name: opensChain[1] ?? '', input: false, rules: [], count: 0 };
    } else if (/^\t?\}/.test(line)) {
      if (chain !== undefined && table !== undefined) {
        const [family = '', name = ''] = table.split(' ');
        const { count, ...rest } = chain;
        tables.get(table)?.set(chain.name, { ...rest, family, table: name });
      }
      chain = undefined;
    } else if (chain !== undefined) {
      const base = /^\t\ttype \S+ hook (\S+) .*?(?:policy (accept|drop);)?$/.exec(line);
      if (base !== null) {
        chain.input = base[1] === 'input';
        chain.policy = base[2] === 'drop' ? 'drop' : 'accept';
      } else {
        chain.rules.push(...readNftRule(line, chain.count));
        chain.count += 1;
      }
    }
  }
  return tables;
};

/** A comment may contain a line break. Such a line continues until its quotes are closed. */
const wholeLines = (lines: readonly string[]): readonly string[] => {
  const whole: string[] = [];
  let open: string[] = [];
  for (const line of lines) {
    const isOdd = (line.split('"').length - 1) % 2 === 1;
    if (isOdd !== open.length > 0) {
      open.push(line);
    } else {
      whole.push([...open, line].join(' '));
      open = [];
    }
  }
  return whole;
};

const oursMark = / comment "relais"$/;

/** Reads one rule. A verdict map becomes one rule for each of its entries. */
const readNftRule = (line: string, at: number): readonly Rule[] => {
  const text = line.replace(/ # handle \d+$/, '').trim();
  const ours = oursMark.test(text);
  // Text in quotes is ignored, except the name of the loopback interface.
  const plain = text
    .replace(/ comment "[^"]*"$/, '')
    .replace(/"([^"]*)"/g, (_, inside) => (inside === 'lo' ? 'lo' : '""'))
    .replace(/\s+/g, ' ');
  const { conditions, rest } = readConditions(plain);
  const map = rest.indexOf(' vmap ');
  if (map === -1) {
    return [{ ...conditions, ...readVerdict(rest), at, ours }];
  }
  const key = rest.slice(0, map);
  return elements(rest.slice(map + ' vmap '.length)).map((entry) => {
    const split = entry.lastIndexOf(' : ');
    const one = readConditions(`${key} ${entry.slice(0, split)} ${entry.slice(split + 3)}`);
    return { ...conditions, ...one.conditions, ...readVerdict(one.rest), at, ours };
  });
};

const readVerdict = (rest: string): Pick<Rule, 'verdict' | 'to' | 'narrow' | 'family'> => {
  const words = rest.split(' ');
  const last = words.at(-1) ?? '';
  const target = words.at(-2) ?? '';
  const reject = words.lastIndexOf('reject');
  if (reject !== -1) {
    const by = words[reject + 2];
    return {
      verdict: 'block',
      ...(by === 'icmp' ? { family: 4 as const } : by === 'icmpv6' ? { family: 6 as const } : {}),
      ...narrowBefore(reject),
    };
  }
  if (target === 'jump' || target === 'goto') {
    return { verdict: 'jump', to: last, ...narrowBefore(words.length - 2) };
  }
  const verdict = last === 'accept' || last === 'return' ? last : last === 'drop' ? 'block' : 'other';
  return { verdict, ...narrowBefore(words.length - 1) };
};

/** If words before the verdict are unknown, the rule may select only some packets. */
const narrowBefore = (verdictAt: number): Pick<Rule, 'narrow'> => (verdictAt > 0 ? { narrow: true } : {});

const value = String.raw`(!= )?(\{[^}]*\}|\S+)(?: |$)`;

const patterns: readonly (readonly [RegExp, (negated: boolean, value: string, word: string) => Conditions])[] = [
  [
    new RegExp(`^(ip6?) saddr ${value}`),
    (negated, text, word) => ({ family: word === 'ip' ? 4 : 6, from: choice(negated, text, parseRange) }),
  ],
  [
    new RegExp(`^(tcp|udp|th|sctp|dccp|udplite) dport ${value}`),
    (negated, text, word) => ({
      ...(word === 'th' ? {} : { protocols: { negated: false, values: [word], more: false } }),
      ports: choice(negated, text, parsePorts),
    }),
  ],
  [
    new RegExp(`^(meta l4proto|ip protocol|ip6 nexthdr) ${value}`),
    (negated, text, word) => ({
      ...(word === 'ip protocol' ? { family: 4 } : word === 'ip6 nexthdr' ? { family: 6 } : {}),
      protocols: choice(negated, text, (name) => (name.startsWith('@') ? undefined : name)),
    }),
  ],
  [
    new RegExp(`^(meta (?:nfproto|protocol)) ${value}`),
    (negated, text) =>
      /^(ipv?4?|ip6|ipv6)$/.test(text) ? { family: text.endsWith('6') === negated ? 4 : 6 } : { narrow: true },
  ],
  [
    new RegExp(`^((?:meta )?iif(?:name)?) ${value}`),
    (negated, text) =>
      !negated && elements(text).every((name) => name === 'lo') ? { narrow: true } : { partly: true },
  ],
  [
    new RegExp(`^(ct state) ${value}`),
    (negated, text) =>
      elements(text).some((state) => state === 'new') === negated ? { narrow: true } : { partly: true },
  ],
  [/^(counter)(?: packets \d+ bytes \d+)?(?: |$)/, () => ({})],
  [/^(log)(?: (?:prefix|group|level|flags|snaplen|queue-threshold) \S+)*(?: |$)/, () => ({})],
];

const readConditions = (text: string): { readonly conditions: Conditions; readonly rest: string } => {
  let conditions: Conditions = {};
  let rest = text;
  for (;;) {
    const found = firstMatch(rest);
    if (found === undefined) {
      return { conditions, rest };
    }
    conditions = { ...conditions, ...found.conditions };
    rest = rest.slice(found.length);
  }
};

const firstMatch = (rest: string): { readonly conditions: Conditions; readonly length: number } | undefined => {
  for (const [pattern, read] of patterns) {
    const match = pattern.exec(rest);
    // For `tcp dport vmap { … }`, the values are in the map.
    if (match !== null && match[3] !== 'vmap') {
      return { conditions: read(match[2] !== undefined, match[3] ?? '', match[1] ?? ''), length: match[0].length };
    }
  }
  return undefined;
};

/** Returns the elements of `{ a, b }` or `a,b`, or a single value. */
const elements = (text: string): readonly string[] =>
  text
    .replace(/^\{ ?| ?\}$/g, '')
    .split(/, ?/)
    .filter((element) => element !== '');

const choice = <T extends AddressRange | PortRange | string>(
  negated: boolean,
  text: string,
  parse: (element: string) => T | undefined,
): Choice<T> => {
  const parsed = elements(text).map(parse);
  return {
    negated,
    values: parsed.filter((element) => element !== undefined),
    more: parsed.some((element) => element === undefined),
  };
};
