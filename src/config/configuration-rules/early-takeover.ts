/** Settings with which a node starts a resource that may still run on another node. Both can then have the same address, even with fencing. */
import { type Diagnostic, warning } from '../../diagnostic/diagnostic.ts';
import type { NvPair } from '../../formats/cib/model/attributes.ts';
import type { Operation } from '../../formats/cib/model/resources.ts';
import { canonicalProperty } from '../../formats/cib/version/pacemaker-version.ts';
import { isFalse, propertyPair } from '../../pacemaker/settings.ts';
import { valueAt } from '../yaml-path.ts';
import {
  type ConfigurationRule,
  type HeldPrimitive,
  holdsAddress,
  pairIn,
  primitivesIn,
  templatesIn,
} from './configuration-rule.ts';

/** Pacemaker Explained, `requires`: with less than `fencing`, a resource starts on another node while its own node may still run. */
export const startsUnfenced: ConfigurationRule = ({ configuration, unset, placeOf }, _draft, yaml) => {
  const enabled = propertyPair(configuration.crmConfig, 'fencing-enabled');
  const isUnset = unset.properties.some((name) => canonicalProperty(name) === 'fencing-enabled');
  const isOff =
    enabled === undefined ? !isUnset && valueAt(yaml.value, ['fencing']) === 'none' : isFalse(enabled.value);
  const templates = templatesIn(configuration);
  const given = ({ primitive, within }: HeldPrimitive): NvPair | undefined =>
    [primitive, templates.get(primitive.template ?? ''), ...within.toReversed()]
      .flatMap((each) => (each === undefined ? [] : (pairIn(each.metaAttributes, 'requires') ?? [])))
      .at(0);
  const pairs = new Set(
    [
      pairIn(configuration.rscDefaults, 'requires'),
      ...primitivesIn(configuration)
        .filter(({ primitive }) => holdsAddress(primitive))
        .map(given),
    ].filter((pair) => pair?.value === 'nothing' || (pair?.value === 'quorum' && !isOff)),
  );
  return [...pairs].flatMap((pair) =>
    pair === undefined
      ? []
      : [
          warning('pacemaker/starts-unfenced', {
            place: placeOf(pair),
            message:
              pair.value === 'nothing'
                ? 'With “requires: nothing”, an address also starts on nodes without quorum. If the nodes lose contact, both have it.'
                : 'With “requires: quorum”, an address starts on another node before its node is certainly off. For a while, both have it.',
            remedy: 'Remove requires. An address then waits for the fencing of its node.',
          }),
        ],
  );
};

/** Pacemaker Explained, `on-fail`: with `ignore`, Pacemaker continues as if the stop had worked. */
export const stopIgnored: ConfigurationRule = ({ configuration, placeOf }) => {
  const tell = (item: Operation | NvPair, key: string): Diagnostic =>
    warning('pacemaker/failed-stop-ignored', {
      place: placeOf(item, key) ?? placeOf(item),
      message: 'A failed stop is ignored, so another node starts a resource that may still run on this one.',
      remedy: 'Remove on-fail: ignore. The node is then fenced, or without fencing, no other node takes over.',
    });
  const operations = [
    ...primitivesIn(configuration).map(({ primitive }) => primitive),
    ...templatesIn(configuration).values(),
  ];
  const byDefault = pairIn(configuration.opDefaults, 'on-fail');
  return [
    ...(byDefault?.value === 'ignore' ? [tell(byDefault, 'value')] : []),
    ...operations
      .flatMap((each) => each.operations?.ops ?? [])
      .filter(({ name }) => name === 'stop')
      .flatMap((op) => {
        const pair = pairIn(op.metaAttributes, 'on-fail');
        if (op.onFail === 'ignore') return [tell(op, 'on-fail')];
        return pair?.value === 'ignore' ? [tell(pair, 'value')] : [];
      }),
  ];
};

/** Pacemaker Explained, `startup-fencing`. */
export const unseenTakenForDead: ConfigurationRule = ({ configuration, placeOf }) => {
  const given = propertyPair(configuration.crmConfig, 'startup-fencing');
  if (given === undefined || !isFalse(given.value)) return [];
  return [
    warning('pacemaker/unseen-taken-for-dead', {
      place: placeOf(given),
      message:
        'A node that has not been seen since the cluster started is treated as off, without fencing. It may still have the address when another node starts it.',
      remedy: 'Remove startup-fencing.',
    }),
  ];
};
