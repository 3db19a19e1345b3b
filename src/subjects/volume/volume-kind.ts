/** Asks a node where the data of a volume are. They are compared for both nodes together: see onto-volume.ts. */
import { type Command, script } from '../../command/command.ts';
import { Unclear } from '../../facts/answer.ts';
import type { ElementKind } from '../../plan/element-kind.ts';
import { volumesHome } from './names.ts';
import type { VolumeElement } from './volume-element.ts';

/** copy.json has the last record that the node has seen. */
export const askDataIn = (name: string, folder: string): Command =>
  script(
    `if grep -qs '"isInUse": true' "$1/copy.json"; then echo volume; elif [ -e "$2/.stfolder" ]; then echo syncthing; else echo none; fi`,
    `${volumesHome}/${name}`,
    folder,
  );

export const volumeKind: ElementKind<VolumeElement> = {
  kind: 'volume',
  question: ({ folder }) => `where the files of ${folder} are`,
  id: ({ name }) => `volume ${name}`,
  query: ({ name, folder }) => askDataIn(name, folder),
  read: ({ stdout }, desired) => {
    const dataIn = (['volume', 'syncthing', 'none'] as const).find((each) => each === stdout.trim());
    if (dataIn === undefined) throw new Unclear('its answer is empty');
    return { ...desired, dataIn };
  },
  change: () => undefined,
};
