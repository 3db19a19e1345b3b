/** Any systemd unit: one that already exists on the nodes, or one that relais copies with its environment and folder. */
import { posix } from 'node:path';
import * as z from 'zod';
import { textOf } from '../../../config/grammar/grammar.ts';
import { described, path } from '../../../config/schema/fields.ts';
import { documentRoot } from '../../../config/site-names.ts';
import type { Element, FileElement } from '../../../plan/element.ts';
import type { PlainFile } from '../../plain-server.ts';
import type { ElementContext, ServerContext, ServiceKind } from '../../service-kind.ts';
import { packagesSchema } from '../sites-schema.ts';
import { unitRules } from './rules.ts';

export const unitName = () =>
  textOf({
    code: 'config/bad-unit',
    why: (text) => {
      const other = otherUnit.exec(text)?.[1];
      if (other !== undefined) return `is a ${other}, but relais can only keep services running`;
      return /^[A-Za-z0-9][A-Za-z0-9:_.@-]{0,200}$/.test(text) ? undefined : 'is not the name of a systemd service';
    },
    pattern: '^[A-Za-z0-9][A-Za-z0-9:_.@-]*$',
    remedy: (text) =>
      text.endsWith('.timer')
        ? timerRemedy(text.replace(/\.timer$/, ''))
        : otherUnit.test(text)
          ? `Write the service that it belongs to: ${text.replace(otherUnit, '')}`
          : 'Write its name as systemctl shows it: myapp, or myapp.service.',
  });

/** A job runs once, on the node with the address: see src/subjects/jobs/. */
const timerRemedy = (name: string): string =>
  `Delete this line. Write its service as a job of the service that has the address, with the time that “systemctl cat ${name}.timer” shows behind OnCalendar=:
jobs: { ${name.replaceAll(/[^\w-]/g, '-')}: { at: "07:00", run: systemctl start ${name}.service, user: root } }
After the apply, type on each node: systemctl disable --now ${name}.timer`;

/** systemd.unit(5): the types of units besides services. */
const otherUnit = /\.(socket|timer|target|mount|path|slice|scope|device|swap)$/;

const elements = ({ service, server, node, content }: ElementContext): readonly Element[] => {
  const { unit = '', files = {}, place } = server;
  const about = {
    kind: 'file',
    node: node.name,
    owner: 'root:root',
    of: 'systemd',
    restarts: unit,
    origin: place,
  } as const;
  const dropIn = `# Made by relais: the cluster starts and stops this unit, so at a shutdown the cluster goes first.
[Unit]
Before=pacemaker.service

[Service]
Restart=no
${files.environment === undefined ? '' : `EnvironmentFile=${environmentFile(service.name)}\n`}`;
  return [
    { ...about, path: `/etc/systemd/system/${unit}.d/relais.conf`, content: dropIn, mode: 0o644 },
    ...(files.unit === undefined
      ? []
      : [
          {
            ...about,
            // systemd makes the unit from a file of Quadlet: podman-systemd.unit(5).
            path: files.unit.endsWith('.container')
              ? `/etc/containers/systemd/${unit.replace(/\.service$/, '.container')}`
              : `/etc/systemd/system/${unit}`,
            content: content.textOf(files.unit),
            source: files.unit,
            mode: 0o644,
          } satisfies FileElement,
        ]),
    ...(files.environment === undefined
      ? []
      : [
          {
            ...about,
            path: environmentFile(service.name),
            content: content.secretOf(files.environment),
            mode: 0o400,
          } satisfies FileElement,
        ]),
    ...(files.folder === undefined
      ? []
      : [
          {
            kind: 'tree' as const,
            node: node.name,
            link: documentRoot(service.name),
            digest: content.digestOf(files.folder),
            root: files.folder,
            service: service.name,
            restarts: unit,
            origin: place,
          },
        ]),
  ];
};

export const environmentFile = (name: string): string => `/etc/relais/${name}.env`;

/** @param file from `environmentFile` */
export const plainEnvironment = (file: string): string => `/etc/site/${posix.basename(file)}`;

/** The cluster started the unit again after a failure, and gave it its environment. */
export const plainDropIn = (name: string, environment: string | undefined): PlainFile => ({
  ...{ kind: 'derived', path: `/etc/systemd/system/${name}.d/site.conf`, mode: 0o644 },
  from: [`/etc/systemd/system/${name}`, `/usr/lib/systemd/system/${name}`],
  derive: (own) => {
    const lines = [
      ...(environment === undefined ? [] : [`EnvironmentFile=${plainEnvironment(environment)}\n`]),
      ...(/^(Restart=|Type=oneshot)/m.test(own) ? [] : ['Restart=on-failure\n']),
    ];
    return lines.length === 0 ? undefined : `[Service]\n${lines.join('')}`;
  },
});

const plainFiles = ({ service, server }: ServerContext): readonly PlainFile[] => {
  const from = server.files?.environment === undefined ? undefined : environmentFile(service.name);
  const dropIn = plainDropIn(server.unit ?? '', from);
  return from === undefined ? [dropIn] : [{ kind: 'copy', path: plainEnvironment(from), from }, dropIn];
};

export const unit: ServiceKind = {
  name: 'unit',
  title: 'the unit',
  schema: described(
    z.union([
      described(unitName(), 'A systemd service that already exists on the nodes.', 'myapp'),
      z.strictObject({
        name: described(unitName(), 'Its name, as systemctl shows it.', 'myapp'),
        file: described(
          path('Give a file: ./myapp.service.'),
          'Its unit file (systemd.service(5)), or a file NAME.container of Quadlet.',
          './myapp.service',
        ).optional(),
        environment: described(
          path('Give a file: ./myapp.env.'),
          'Its environment (systemd.exec(5), EnvironmentFile). It may contain passwords: relais never shows them in a plan or log.',
          './myapp.env',
        ).optional(),
        folder: described(
          path('Give a folder: ./app.'),
          'The folder of the program. Every node gets it as /srv/relais/SERVICE/current. An apply replaces the whole folder in one moment.',
          './app',
        ).optional(),
        packages: packagesSchema.optional(),
      }),
    ]),
    'Any systemd service. It always runs on every node. With once: yes, it runs only on the node with the address.',
    'myapp',
  ),
  rules: unitRules,
  accepts: ['once', 'no address'],
  packages: ['curl'],
  unit: '',
  process: '',
  ports: [],
  readsHtaccess: false,
  elements,
  plainFiles,
  errorLog: () => 'its journal (journalctl)',
};
