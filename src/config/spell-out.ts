/** Rewrites two short forms in a parsed relais.yaml, so that no later reader has to know them. All nodes keep their places. */
import { type Document, isAlias, isMap, isScalar, isSeq, type Pair, type Scalar, visit, type YAMLMap } from 'yaml';
import { toAsciiName } from './site-names.ts';

/**
 * Puts the fields of `<<: *anchor` in its place. Own fields count most, then those of earlier anchors: yaml.org/type/merge.html
 * @returns the keys `<<` whose value is neither a map nor a list of maps
 */
export const mergeKeys = (document: Document): readonly Scalar[] => {
  const maps: YAMLMap[] = [];
  const wrong = new Set<Scalar>();
  const targets = new Map<unknown, unknown>();
  visit(document, {
    Map: (_, map) => void maps.push(map),
    Alias: (_, alias) => void targets.set(alias, alias.resolve(document)),
  });
  const resolved = (node: unknown): unknown => (isAlias(node) ? targets.get(node) : node);
  const fieldsOf = ({ items }: YAMLMap): Pair[] => {
    const names = new Set(items.map(({ key }) => String(key)));
    return items.flatMap((pair) => {
      if (!isScalar(pair.key) || pair.key.value !== '<<' || pair.key.type !== 'PLAIN') return [pair];
      const value = resolved(pair.value);
      const sources = isSeq(value) ? value.items.map(resolved) : [value];
      if (!sources.every(isMap)) wrong.add(pair.key);
      return sources
        .filter(isMap)
        .flatMap(fieldsOf)
        .filter(({ key }) => !names.has(String(key)) && names.add(String(key)));
    });
  };
  for (const map of maps) map.items = fieldsOf(map);
  // An anchor may have gone with its `<<`.
  visit(document, { Alias: (_, alias) => targets.get(alias) as YAMLMap | undefined });
  return [...wrong];
};

/** Writes international names in ASCII. Any other text stays, and gets the error of its field. */
export const encodeSiteNames = (document: Document): void => {
  const services = document.get('services', true);
  if (!isMap(services)) return;
  visit(services, {
    Pair: (_, { key, value }) => {
      if (String(key) === 'sites' && isMap(value)) for (const site of value.items) encode(site.key);
      if (String(key) === 'aliases' && isSeq(value)) for (const alias of value.items) encode(alias);
      if (String(key) === 'site') encode(value);
      if (String(key) === 'address' && isMap(value)) encode(value.get('name', true));
      if (String(key) === 'redirect') encode(value, (url) => url.replace(/(?<=^https?:\/\/)[^/:?#]+/, toAsciiName));
    },
  });
};

const encode = (node: unknown, toAscii = toAsciiName): void => {
  if (isScalar(node) && typeof node.value === 'string') node.value = toAscii(node.value);
};
