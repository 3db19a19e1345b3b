/** Reads what src/node/relais/volume/watch.py reports on a node. */
import { script, withTimeout } from '../../command/command.ts';
import { runPaths } from '../../command/run-paths.ts';
import { stateSchema, type VolumeState } from '../../contracts/volume.ts';
import { defineFact } from '../../facts/fact.ts';

/** By their names. A volume is `stopped` while its unit does not run, and absent before the apply. */
export type VolumeStates = ReadonlyMap<string, VolumeState | 'stopped'>;

const ask = `for file in /etc/relais/volumes/*.json; do
  [ -e "$file" ] || break
  name=$(basename "$file" .json)
  printf '%s %s\\n' "$name" "$(systemctl --quiet is-active "relais-volume-$name.service" && cat "$1/$name/state" 2>/dev/null)"
done`;

export const volumeStates = defineFact<VolumeStates | undefined>({
  name: 'volumes',
  ask: withTimeout(script(ask, runPaths.volumes), 5000),
  read: ({ stdout }) =>
    new Map([...stdout.matchAll(/^(\S+) (.*)$/gm)].map(([, name = '', text = '']) => [name, parse(text) ?? 'stopped'])),
});

const parse = (text: string): VolumeState | undefined => {
  try {
    return stateSchema.safeParse(JSON.parse(text)).data;
  } catch {
    return undefined;
  }
};

/** It has each write of the other node at once. */
export const isMirroring = (state: VolumeState | 'stopped' | undefined): boolean =>
  typeof state === 'object' && state.isComplete && state.connection === 'Connected' && state.disk === 'UpToDate';
