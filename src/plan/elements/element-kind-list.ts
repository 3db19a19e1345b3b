/**
 * All kinds of elements. A new kind is a type in ../element.ts, a line here or in the `kinds` of its subject, and a folder in test/plans/ as its test.
 */

import { subjects } from '../../subjects/subject-list.ts';
import type { Element } from '../element.ts';
import type { ElementKind, SomeKind } from '../element-kind.ts';
import { authkeyQuery } from './authkey.ts';
import { blockKind } from './block.ts';
import { sharedKind } from './common-secrets.ts';
import { fileKind, linkKind } from './file.ts';
import { nodePackageKind } from './node-package.ts';
import { packagesKind } from './packages.ts';
import { treeKind } from './tree.ts';
import { clockKind, unitKind } from './unit.ts';

const all: readonly SomeKind[] = [
  ...[packagesKind, nodePackageKind, clockKind, blockKind, fileKind, linkKind, treeKind, unitKind, sharedKind],
  // The key is compared for all nodes together: see authkeyChanges.
  { ...authkeyQuery, change: () => undefined },
  ...subjects.flatMap(({ kinds = [] }) => kinds),
];

const byName = new Map(all.map((kind) => [kind.kind, kind]));

/** Returns the kind of this element. */
export const kindOf = <E extends Element>(element: E): ElementKind<E> => {
  const kind = byName.get(element.kind);
  if (kind === undefined) throw new Error(`No subject has "${element.kind}" among its kinds.`);
  return kind as unknown as ElementKind<E>;
};
