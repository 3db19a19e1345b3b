/** The effect of Pacemaker's actions on a service: on its address and its server. */
import { isInTunnel } from '../../config/door.ts';
import type { Transition, TransitionAction } from '../../formats/transition/transition.ts';
import { type DrilledGaps, type ExpectedGap, expectedGap, longestGap } from './expected-gap.ts';
import { type Effect, joinNames, nodesIn, type PredictionKind } from './impact.ts';
import type { ServiceParts } from './parts.ts';

interface Seen {
  readonly prediction: PredictionKind;
  readonly transition?: Transition;
  readonly drilled: DrilledGaps;
  readonly waiting: number;
}

/** Returns undefined if nothing happens to it. */
export const serviceEffect = (parts: ServiceParts, seen: Seen): Effect | undefined => {
  const about = { of: 'service', name: parts.name } as const;
  if (seen.transition === undefined) {
    return seen.prediction === 'nothing-runs' && parts.inFile === 'yes'
      ? { ...about, effect: 'starts', says: [startSays(parts)] }
      : undefined;
  }
  const { actions } = seen.transition;
  const ofAddress = actions.filter(({ resource }) => resource === parts.address);
  // A reload only gives an agent new parameters. Its program continues (OCF 1.1, reload-agent).
  const ofServing = actions.filter(({ resource, kind }) => parts.serving.includes(resource) && kind !== 'reload');
  const before = holders(seen.transition.before, parts.address);
  const after = holders(seen.transition.after, parts.address);
  const says = [...addressSays(parts, ofAddress, after), ...servingSays(ofServing)];
  if (before.length === 0) {
    if (after.length > 0) return { ...about, effect: 'starts', says };
    const nowhere =
      parts.ipsBefore.length === 0 && parts.inFile === 'yes' ? ['Pacemaker would not start it on any node'] : [];
    return says.length + nowhere.length === 0
      ? undefined
      : { ...about, effect: 'unnoticed', says: [...says, ...nowhere] };
  }
  if (after.length === 0) return { ...about, effect: 'stops', says: [...says, ...leaves(parts)] };
  const gaps = [
    ...ofAddress.flatMap((action) => addressGap(action, ofServing)),
    ...servingGap(ofServing, before, after),
  ].map((cause) => expectedGap(cause, parts.name, seen));
  if (says.length === 0) return undefined;
  return gaps.length === 0
    ? { ...about, effect: 'unnoticed', says: [...says, `${joinNames(after)} serves visitors`] }
    : { ...about, effect: 'interrupted', says, ...gapField(longestGap(gaps)) };
};

const gapField = (gap: ExpectedGap | undefined): { readonly gap?: ExpectedGap } => (gap === undefined ? {} : { gap });

const holders = (places: Transition['before'], resource: string): readonly string[] =>
  places.find((place) => place.resource === resource)?.nodes ?? [];

const leaves = ({ ipsBefore, inFile }: ServiceParts): readonly string[] =>
  inFile === 'no' && ipsBefore.length > 0 ? [noneAt(ipsBefore)] : [];

const noneAt = (ips: readonly string[]): string => `visitors get no answer at ${ips.join(' or ')}`;

/** In two places, no visitor ever sees the address that moves. */
const startSays = ({ ipsAfter }: ServiceParts): string =>
  ipsAfter.some(isInTunnel) ? 'starts' : `starts with the address ${ipsAfter.join(' and ')}`.trimEnd();

const changeOf = ({ ipsBefore, ipsAfter }: ServiceParts): readonly string[] => {
  if (ipsBefore.length === 0 || ipsAfter.length === 0) return [];
  const gone = ipsBefore.filter((ip) => !ipsAfter.includes(ip));
  const come = ipsAfter.filter((ip) => !ipsBefore.includes(ip));
  if (gone.length > 0 && come.length > 0)
    return [`its address changes from ${gone.join(' and ')} to ${come.join(' and ')}`];
  return [
    ...(come.length > 0 ? [`it also answers at ${come.join(' and ')}`] : []),
    ...(gone.length > 0 ? [noneAt(gone)] : []),
  ];
};

const addressMoves = 'the address moves';

export const movesAddress = ({ says }: Effect): boolean => says.some((text) => text.startsWith(addressMoves));

const addressSays = (
  parts: ServiceParts,
  actions: readonly TransitionAction[],
  after: readonly string[],
): readonly string[] => {
  const changes = changeOf(parts);
  return [
    ...changes,
    ...actions.flatMap((action): readonly string[] => {
      const { kind, from = '', to = '', hindered } = action;
      if (hindered !== undefined) return [`Pacemaker would ${kind} the address, but cannot${because(action)}`];
      switch (kind) {
        case 'move':
          return [`${addressMoves} from ${from} to ${to}`];
        case 'restart':
          return changes.length > 0 ? [] : [`the address restarts on ${from}`];
        case 'recover':
          return [`the address is recovered on ${from}`];
        case 'start':
          return [`the address starts on ${to}`];
        case 'stop':
          return after.length === 0 ? [`the address stops on ${from}`] : [];
        case 'reload':
          return changes.length > 0 ? [] : [`the address is updated on ${from}`];
        default:
          return [`the address: ${action.word} on ${[from, to].filter((node) => node !== '').join(', ')}`];
      }
    }),
  ];
};

const because = ({ reason }: TransitionAction): string => (reason === undefined ? '' : ` (${reason})`);

const words: Readonly<Partial<Record<TransitionAction['kind'], string>>> = {
  start: 'starts',
  stop: 'stops',
  restart: 'restarts',
  recover: 'is recovered',
  reload: 'is reloaded',
};

/** Names the server by its primitive, which has the name of its unit. */
const servingSays = (actions: readonly TransitionAction[]): readonly string[] =>
  [...Map.groupBy(actions, ({ resource, kind, word }) => `${resource} ${words[kind] ?? word}`)].map(([what, same]) =>
    same[0]?.kind === 'move'
      ? `${same[0].resource} moves with it`
      : `${what.charAt(0).toUpperCase()}${what.slice(1)} on ${joinNames(nodesIn(same))}`,
  );

/** A live move has no gap: the next node gets the address while its server runs, before the former node releases it. */
const addressGap = (
  { kind, word, to }: TransitionAction,
  ofServing: readonly TransitionAction[],
): readonly ('move' | 'move-after-start' | 'move-once' | 'address-restart')[] => {
  if (word === 'migrate') return [];
  if (kind === 'move') {
    if (ofServing.some((action) => action.kind === 'move' && action.to === to)) return ['move-once'];
    return ofServing.some((action) => action.kind === 'start' && action.to === to) ? ['move-after-start'] : ['move'];
  }
  return ['restart', 'recover', 'other'].includes(kind) ? ['address-restart'] : [];
};

/** Clients notice a restart of the server only if the address stays on the same node. */
const servingGap = (
  actions: readonly TransitionAction[],
  before: readonly string[],
  after: readonly string[],
): readonly 'server-restart'[] =>
  actions.some(
    ({ kind, from = '' }) =>
      ['restart', 'recover', 'stop', 'other'].includes(kind) && before.includes(from) && after.includes(from),
  )
    ? ['server-restart']
    : [];

/** @param promotable IDs of primitives whose agents choose the promoted node when they run */
export const otherEffects = (
  actions: readonly TransitionAction[],
  promotable: ReadonlySet<string>,
): readonly Effect[] => [
  ...[...Map.groupBy(actions, ({ resource }) => resource)].flatMap(([resource, of]) =>
    resource === '' ? [] : [resourceEffect(resource, of, promotable)],
  ),
  ...actions.filter(({ resource }) => resource === '').map(nodeEffect),
];

const effectWords: Readonly<Record<TransitionAction['kind'], string>> = {
  start: 'starts',
  stop: 'stops',
  move: 'moves',
  restart: 'restarts',
  recover: 'is recovered',
  reload: 'is reloaded',
  promote: 'is promoted',
  demote: 'is demoted',
  fence: 'is fenced',
  other: '',
};

const resourceEffect = (
  name: string,
  actions: readonly TransitionAction[],
  promotable: ReadonlySet<string>,
): Effect => ({
  of: 'resource',
  name,
  effect: worstOf(actions),
  says: [
    ...[...Map.groupBy(actions, phrase)].map(([what, same]) =>
      same[0]?.kind === 'move' ? what : `${what} on ${joinNames(nodesIn(same))}`,
    ),
    ...(promotable.has(name) && isPromotedLater(actions) ? ['its agent then decides where it is promoted'] : []),
  ],
});

/** The scheduler knows the agent's choice only after the agent has run. */
const isPromotedLater = (actions: readonly TransitionAction[]): boolean =>
  actions.some(({ kind }) => kind === 'start') && actions.every(({ kind }) => kind !== 'promote');

const phrase = ({ kind, word, from, to, hindered }: TransitionAction): string => {
  if (hindered !== undefined) return `would ${word}, but cannot,`;
  return kind === 'move' ? `moves from ${from} to ${to}` : effectWords[kind] || word;
};

const worstOf = (actions: readonly TransitionAction[]): Effect['effect'] => {
  const done = actions.filter(({ hindered }) => hindered === undefined).map(({ kind }) => kind);
  if (done.some((kind) => ['move', 'restart', 'recover', 'demote', 'other'].includes(kind))) return 'interrupted';
  // If one instance stops and another one starts, the resource continues.
  if (done.includes('stop')) return done.includes('start') ? 'interrupted' : 'stops';
  return done.some((kind) => kind === 'start' || kind === 'promote') ? 'starts' : 'unnoticed';
};

const nodeEffect = ({ kind, word, from = '', reason }: TransitionAction): Effect => ({
  of: 'node',
  name: from,
  effect: 'interrupted',
  says: [`${kind === 'fence' ? 'is fenced' : word}${reason === undefined ? '' : ` (${reason})`}`],
});
