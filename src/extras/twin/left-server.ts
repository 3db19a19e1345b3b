/** Finds a server that `relais leave` has kept: its pages and programs are where relais has put them, and a copy would not have them. */
import { type Diagnostic, fault } from '../../diagnostic/diagnostic.ts';
import { printableLine } from '../../hosts/printable.ts';
import { ownName } from '../../subjects/own-names.ts';
import type { RunningServer } from './server.ts';

/** @returns why such a server is not copied */
export const whyNotCopied = ({ machine, web, units }: RunningServer): readonly Diagnostic[] => {
  const isMember =
    units.added.some(({ name }) => ownName.test(name)) || units.dropIns.some((file) => file.endsWith('/relais.conf'));
  const texts = [
    ...web.sites.map(({ text }) => text),
    ...units.added.flatMap(({ folder, command }) => [folder, command]),
  ];
  const folders = texts.flatMap((text) => text.match(/\/srv\/relais\/[\w.-]+/g) ?? []);
  if (isMember || folders.length === 0) return [];
  const host = printableLine(machine.name);
  return [
    fault('twin/left-server', {
      host,
      message: `${host} was in a cluster of relais, and still serves ${[...new Set(folders)].toSorted().join(', ')}. relais twin does not copy these folders.`,
      remedy:
        'Make it a cluster again, from the relais.yaml that it had: write the second machine under nodes, in the place of the former one. Then: relais apply',
    }),
  ];
};
