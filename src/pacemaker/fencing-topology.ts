/** `fencing_topology`: the fence devices of each node, and their order. */
import * as z from 'zod';
import type { FencingLevel } from '../formats/cib/model/cib.ts';
import { type Form, type Given, key, keysOf, object } from './file-object.ts';
import { nth, word, xmlText } from './word.ts';

type Devices = string | readonly string[];

export type TopologyValue = Readonly<Record<string, readonly Devices[]>> | readonly Given[];

const devices: Form<string | undefined> = {
  schema: z.union([word, z.array(word)]),
  read: (given: Devices | undefined) => (typeof given === 'object' ? given.join(',') : given),
  write: (given) => {
    const names = given?.split(',') ?? [];
    return names.length > 1 && names.every((name) => name !== '') ? names : given;
  },
};

const own = keysOf('fencing-level');

const level = object({
  kind: 'fencing-level',
  keys: { ...own, devices: key(devices, own.devices.about, ['fence-1']) },
});

/** Node → list of levels, or a list of levels with all their keys. */
const topology: Form<readonly FencingLevel[]> = {
  schema: z.union([z.record(xmlText, z.array(devices.schema)), z.array(level.schema)]),
  read: (given: TopologyValue | undefined, _, path, reading) => {
    const levels = isList(given)
      ? given.map((each, index) => [each, [index]] as const)
      : Object.entries(given ?? {}).flatMap(([target, turns]) =>
          turns.map((turn, at) => [{ target, index: String(at + 1), devices: turn }, [target, at]] as const),
        );
    return levels.map(([each, at], index) =>
      level.read(each as never, nth('fencing', index), [...path, ...at], reading),
    );
  },
  write: (levels, _, writing) => {
    if (levels.length === 0) return undefined;
    const long = levels.map((each, index) => level.write(each, nth('fencing', index), writing) as Given);
    const byTarget = Map.groupBy(levels, ({ target }) => target ?? '');
    const inTurn = [...byTarget.values()].flat().every((each, index) => each === levels[index]);
    const isPlain = long.every((each) => Object.keys(each).join() === 'target,index,devices');
    const counted = [...byTarget.values()].every((turns) => turns.every(({ index }, at) => index === String(at + 1)));
    const figures = [...byTarget.keys()].some((target) => /^\d+$/.test(target) || target === '__proto__');
    if (!inTurn || !isPlain || !counted || figures) return long;
    return Object.fromEntries(
      [...byTarget].map(([target, turns]) => [target, turns.map((turn) => devices.write(turn.devices, '', writing))]),
    );
  },
};

const isList = (value: TopologyValue | undefined): value is readonly Given[] => Array.isArray(value);

export const fencingTopology = key(
  topology,
  'The order in which fence devices are tried: node → list of levels. Each level is one device, or a list of devices that must all succeed.',
  { web1: ['fence-1', ['pdu-a', 'pdu-b']] },
);
