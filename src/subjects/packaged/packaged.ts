/** The subject `program:`: web programs that come as Debian packages, set up once for all nodes. */
import { script } from '../../command/command.ts';
import type { ServiceConfig } from '../../config/cluster-config.ts';
import { boundFoldersOf } from '../../config/mirrored-folders.ts';
import { schemeOf } from '../../config/servers.ts';
import type { Element } from '../../plan/element.ts';
import { assistants, emptyInventory } from '../lifecycle.ts';
import type { Subject } from '../subject.ts';
import { cacheElements, cacheUnits } from './cache-at-boot.ts';
import { programsNotInUse } from './checks.ts';
import { passwordFile, programFolder } from './packaged-program.ts';
import { programChanges, programKind } from './program-kind.ts';
import { type ProgramSite, programSitesOf } from './program-sites.ts';
import { programRules } from './rules.ts';

export const packaged: Subject = {
  name: 'packaged',
  title: '`program:`',
  kinds: [programKind],
  rules: programRules,
  checks: [programsNotInUse],
  packages: ({ services }) =>
    services.flatMap(({ server }) => programSitesOf(server)).flatMap(({ program }) => [...php, ...program.packages]),
  elements: ({ services }, { name }) =>
    services.flatMap((service) => programSitesOf(service.server).flatMap((site) => elementsOf(service, site, name))),
  changes: programChanges,
  inventory: ({ services }) => ({
    ...emptyInventory,
    units: assistants(
      ...services.flatMap(({ server }) => programSitesOf(server)).flatMap(({ program }) => cacheUnits(program)),
    ),
    secrets: [{ what: 'the first passwords', path: '/etc/relais/programs' }],
  }),
  beforeMove: 'nothing',
  newKeys: 'nothing',
  standalone: { summary: 'it stays, as any other site', parts: () => [] },
  status: 'nothing',
};

/** Without the package php, apt would choose Apache's module for WordPress, and with it a slower way of Apache to work. */
const php = ['php', 'php-cli'];

const makePassword = `set -e; umask 077; mkdir -p "$1"; cd "$1"
{ LC_ALL=C tr -dc A-HJ-NP-Za-km-z2-9 </dev/urandom | head -c 20; echo; } >password
echo password >purpose
sync password purpose .`;

const elementsOf = (service: ServiceConfig, { site, program }: ProgramSite, node: string): readonly Element[] => {
  const { name, title, account } = program;
  const about = { node, origin: site.place };
  const folder = passwordFile(name).replace(/\/password$/, '');
  const password: Element = {
    ...{ kind: 'shared', ...about, folder, sha256: '' },
    title: `the first password of ${title}`,
    files: ['password', 'purpose'],
    purpose: 'password',
    make: script(makePassword, folder),
  };
  const isMirrored = boundFoldersOf(service).includes(programFolder(name));
  const files = Object.entries(program.files(`${schemeOf(service, site)}://${site.serverName}`));
  return [
    ...(account === undefined ? [] : [password]),
    ...files.map(
      ([path, content]): Element => ({
        ...{ kind: 'file', ...about, path, content },
        ...{ mode: 0o644, owner: 'root:root', of: 'systemd' },
      }),
    ),
    ...cacheElements(program, site.user, about),
    { kind: 'program', ...about, program: name, site: site.serverName, ...(isMirrored && { volume: service.name }) },
  ];
};
