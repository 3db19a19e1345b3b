/** Empties the cache of a program at boot. No other node has these files, so nothing repairs them after a power cut. */
import type { Element, FileElement } from '../../plan/element.ts';
import { type PackagedProgram, programFolder } from './packaged-program.ts';

export const cacheUnits = ({ name, cache }: PackagedProgram): readonly string[] =>
  cache === undefined ? [] : [`relais-cache-${name}.service`];

const unitText = ({ name, title, cache }: PackagedProgram, user = 'www-data'): string => `[Unit]
Description=Empties the cache of ${title}, which a power cut may have damaged
RequiresMountsFor=${programFolder(name)}
Before=pacemaker.service

[Service]
Type=oneshot
RemainAfterExit=yes
User=${user}
ExecStart=-/usr/bin/find ${programFolder(name)}/${cache} -type f -delete

[Install]
WantedBy=multi-user.target
`;

export const cacheElements = (
  program: PackagedProgram,
  user: string | undefined,
  about: Pick<FileElement, 'node' | 'origin'>,
): readonly Element[] =>
  cacheUnits(program).flatMap((unit) => [
    {
      ...{ kind: 'file', ...about, path: `/etc/systemd/system/${unit}`, content: unitText(program, user) },
      ...{ mode: 0o644, owner: 'root:root', of: 'systemd' },
    },
    { kind: 'unit', ...about, unit, enabled: true, active: true },
  ]);
