/** Asks a node where the data of a volume are. They are compared for both nodes together: see onto-volume.ts. */
import { type Command, script, withTimeout } from '../../command/command.ts';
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

/** A folder that can't be read gives no digest. One in it may just have been deleted, which -ignore_readdir_race does not excuse. */
const askFolderIn = (name: string, folder: string): Command =>
  withTimeout(
    script(
      `if grep -qsxF -- "$2" "$1/folders"; then echo volume; elif [ -e "$2/.stfolder" ]; then echo syncthing; else
files=$([ ! -e "$2" ] || find "$2" ! -type d -printf '/%P %s %Ts\\n' 2>&1) || {
  errors=$(printf '%s\\n' "$files" | grep '^find: ') || exit
  ! printf '%s\\n' "$errors" | grep -v ': No such file or directory$' >&2 || exit
}
echo "none $(printf %s "$files" | LC_ALL=C sort | sha256sum | cut -c 1-32)$([ ! -e "$3" ] || echo ' twin')"; fi`,
      `${volumesHome}/${name}`,
      folder,
      '/var/lib/before-copy/first-copied',
    ),
    600_000,
  );

export const volumeKind: ElementKind<VolumeElement> = {
  kind: 'volume',
  question: ({ folder }) => `where the files of ${folder} are`,
  id: ({ name, folder, isBound }) => (isBound ? `volume ${name} ${folder}` : `volume ${name}`),
  query: ({ name, folder, isBound }) => (isBound ? askFolderIn : askDataIn)(name, folder),
  read: ({ stdout }, desired) => {
    const [place, files, made] = stdout.trim().split(' ');
    const dataIn = (['volume', 'syncthing', 'none'] as const).find((each) => each === place);
    if (dataIn === undefined) throw new Unclear('its answer is empty');
    return { ...desired, dataIn, ...(files && { files }), ...(made === 'twin' && { isOfTwin: true as const }) };
  },
  change: () => undefined,
};
