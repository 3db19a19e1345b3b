/** After `relais leave`, systemd starts the containers at boot, with the same program and the definition that ran last. */

import path from 'node:path';
import { script } from '../../command/command.ts';
import { entryPoint, modulesFor, packageFolder } from '../../command/node-package.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { stackUnit } from '../../config/stack-names.ts';
import { inputsFolder } from '../inputs.ts';
import { leaveCommand, type Standalone } from '../lifecycle.ts';
import { type PlainFile, plainHead, plainText } from '../plain-server.ts';
import { definitionFile, stacksOf } from './compose.ts';
import { endIsolation, isolationModule, plainIsolation } from './isolation/isolation.ts';

const programs = '/usr/local/lib/site';
const program = `${programs}/stack`;
const toCompose = `${programs}/to-compose`;
const folder = '/etc/site/stacks';

const namesOf = (config: ClusterConfig): readonly string[] => stacksOf(config).map(({ name }) => name);

/** The rule that lets visitors wait goes with the containers, or it would block whatever gets their port next. */
const unitText = (service: string): string => `${plainHead}[Unit]
Description=Containers of ${service}
After=network-online.target mariadb.service postgresql.service valkey-server.service redis-server.service
Wants=network-online.target

[Service]
Environment=STACKS=${folder}
ExecStart=${program} run ${service}
ExecStopPost=${program} down ${service}
ExecStopPost=-/usr/sbin/nft delete table ip relais_stack_${service}
ExecStopPost=-/bin/sh -c 'nft delete table ip relais_stack_${service}_ports 2>/dev/null'
Restart=on-failure
RestartSec=2
KillMode=mixed
TimeoutStopSec=35
TasksMax=infinity
LimitNOFILE=65536
SyslogIdentifier=${service}

[Install]
WantedBy=multi-user.target
`;

/** A cluster of an earlier relais has no sources. */
const keep = `install -D -m 600 "$1" "$3.json" && { [ ! -e "$2" ] || install -m 600 "$2" "$3.sources"; }`;

const modules = {
  stack: 'compose.command',
  'to-compose': 'compose.docker.to_compose',
  'stack-isolation': isolationModule,
};

const programFiles = (): readonly PlainFile[] => [
  ...Object.entries(modulesFor('__main__', ...Object.values(modules))).map(([file, text]) =>
    plainText(`${packageFolder(programs)}/current/${file}`, text),
  ),
  ...Object.entries(modules).map(([name, module]) =>
    plainText(`${programs}/${name}`, entryPoint(module, programs), 0o755),
  ),
];

export const standalone: Standalone = {
  summary:
    'systemd starts them at boot, and [one command hands them to Docker Compose](containers.md#back-to-one-machine)',
  parts: (config) => namesOf(config).map((name) => `the containers of ${name}`),
  stays: (config) =>
    namesOf(config).map(
      (name) => `the containers of ${name}. To hand them to Docker Compose, with their data: ${toCompose} ${name}`,
    ),
  step: (config) =>
    namesOf(config).length === 0
      ? undefined
      : {
          id: 'stacks',
          title: 'keep the definitions of the containers',
          commands: namesOf(config).map((name) =>
            leaveCommand(
              `stack ${name}`,
              script(keep, definitionFile(name), `${inputsFolder}/${name}.json`, `${folder}/${name}`),
            ),
          ),
        },
  files: (config) =>
    stacksOf(config).flatMap(({ name, file }) => [
      ...programFiles(),
      plainText(`${folder}/${name}.file`, `${path.basename(file)}\n`),
      plainText(`/etc/systemd/system/${stackUnit(name)}`, unitText(name)),
      ...plainIsolation,
    ]),
  onOthers: (config) => (namesOf(config).length === 0 ? [] : [endIsolation]),
};
