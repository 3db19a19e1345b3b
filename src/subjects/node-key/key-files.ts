/** Where the nodes' key is, and what needs it. */

import { type Command, script } from '../../command/command.ts';
import { programText } from '../../command/program-text.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { serviceWithDoor } from '../../config/door.ts';
import { isLevelledAutomatically } from '../../config/exempt.ts';
import { volumesOf } from '../../config/mirrored-folders.ts';
import type { Place } from '../../diagnostic/diagnostic.ts';
import { phpPlace } from '../sessions/php-place.ts';
import { stackValkeysOf } from '../valkey/of-stacks.ts';

export const keyFolder = '/etc/relais/node-key';

export const keyFiles = ['node.key', 'node.pem', 'purpose'] as const;

export const makeKeyText = programText(import.meta.url, './make-key.sh');

export const makeKey = (folder: string): Command => script(makeKeyText, folder);

/** Undefined if nothing in the file needs the key. */
export const placeOf = (config: ClusterConfig): Place | undefined =>
  phpPlace(config) ??
  config.services.flatMap(({ valkey }) => valkey ?? [])[0] ??
  stackValkeysOf(config)[0]?.place ??
  volumesOf(config)[0]?.place ??
  serviceWithDoor(config)?.address.place ??
  (isLevelledAutomatically(config) ? config.place : undefined);
