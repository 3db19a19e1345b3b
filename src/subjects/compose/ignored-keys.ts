/** Names settings of compose.yaml that have an effect with Docker, and none on the nodes. */
import path from 'node:path';
import { note, warning } from '../../diagnostic/diagnostic.ts';
import { unlessAccepted } from './accepted.ts';
import { type Fields, fieldsOf, isYes, listOf, scalar } from './fields.ts';
import { type Find, within } from './reading.ts';

export const ignoredKeys: Find = (sorted, reading) =>
  [ofServices, ofVolumes, replicas, pings, unlistedFiles].flatMap((find) => find(sorted, reading));

interface Ignored {
  readonly key: string;
  readonly isIn: (service: Fields) => boolean;
  /** Follows the name of the service. */
  readonly effect: string;
  readonly remedy: string;
}

const ignored: readonly Ignored[] = [
  {
    key: 'labels',
    isIn: ({ labels }) => Object.keys(fieldsOf(labels)).some((name) => /^(ofelia|chadburn)\.job-/.test(name)),
    effect: 'has jobs in its labels, and nothing runs them on the nodes',
    remedy: 'Write them under jobs: in relais.yaml, with container: docs/programs.md#jobs',
  },
  {
    key: 'logging',
    isIn: ({ logging }) => !['', 'json-file', 'local', 'journald'].includes(scalar(fieldsOf(logging).driver)),
    effect: 'logs into the journal of the node, whatever its logging driver is',
    remedy: 'To send its lines elsewhere, forward the journal. To have none, switch them off in the program.',
  },
  ...['secrets', 'configs'].map((key) => ({
    key,
    isIn: (service: Fields) => listOf(service[key]).some((each) => /0$/.test(scalar(fieldsOf(each).mode))),
    effect: `has a mode under ${key}, but every user in its container can read these files`,
    remedy: 'If one of its processes must not read them, run that as a service of its own.',
  })),
];

const ofServices: Find = ({ programs }, reading) =>
  programs.flatMap(({ name, fields }) =>
    within(reading, name, () => ignored.filter(({ isIn }) => isIn(fields)))
      .flat()
      .flatMap(({ key, effect, remedy }) =>
        unlessAccepted(reading, 'ignored', `${name}.${key}`, {
          ...{ severity: 'warning', place: reading.compose.placeOf('services', name, key) },
          ...{ message: `${name} ${effect}.`, remedy },
        }),
      ),
  );

/** Those on another server are refused: see check-stack.ts. */
const ofVolumes: Find = ({ programs }, reading) =>
  [...new Set(programs.flatMap(({ volumes }) => volumes.map(({ key }) => key)))].flatMap((key) => {
    const { device } = fieldsOf(fieldsOf(fieldsOf(reading.compose.top.volumes)[key]).driver_opts);
    if (typeof device !== 'string' || /:|^\/\//.test(device)) return [];
    return unlessAccepted(reading, 'ignored', `${key}.driver_opts`, {
      severity: 'warning',
      place: reading.compose.placeOf('volumes', key, 'driver_opts'),
      message: `The volume ${key} is a new folder on the disk of the nodes, and not ${device}.`,
      remedy:
        device === 'tmpfs'
          ? 'To keep its files in memory, write its path under tmpfs: of the service instead.'
          : 'If that has data, copy them into the volume: docs/containers.md#volumes',
    });
  });

const replicas: Find = ({ programs }, reading) =>
  programs.flatMap(({ name, fields }) => {
    const [count = '1'] = within(reading, name, () => scalar(fields.scale ?? fieldsOf(fields.deploy).replicas ?? '1'));
    if (count === '1') return [];
    return unlessAccepted(reading, 'replicas', name, {
      severity: 'error',
      place: reading.compose.placeOf('services', name, ...(fields.scale == null ? ['deploy', 'replicas'] : ['scale'])),
      message: `${name} asks for ${count} containers, and relais runs one for each service.`,
      remedy:
        count === '0'
          ? `To run none, write under compose: without: [${name}]`
          : `For a second one, remove that line, and add a service: ${name}-2: { extends: ${name} }`,
      otherwise: 'To run one',
    });
  });

/** Docker gives each container NET_RAW. podman does not: default_capabilities in containers.conf(5). */
const pinging = /\/(uptime-kuma|smokeping|librenms|blackbox-exporter|gatus|upsnap|zabbix-(server|proxy)[\w-]*)[:@]/;

const pings: Find = ({ programs }, reading) =>
  programs
    .filter(
      ({ reference, fields }) =>
        pinging.test(reference) && !/NET_RAW|"ALL"/i.test(JSON.stringify([fields.cap_add, fields.cap_drop])),
    )
    .filter(({ name, fields }) => !within(reading, name, () => isYes(fields.privileged))[0])
    .map(({ name }) =>
      note('compose/no-ping', {
        place: reading.compose.placeOf('services', name, 'image'),
        message: `Pings of ${name} may fail: Docker allows raw sockets by default, and podman does not.`,
        remedy: 'Add to this service: cap_add: [NET_RAW]',
      }),
    );

const unlistedFiles: Find = ({ place }, { compose: { lookUp, files, folder }, wishes }) => {
  const listed = lookUp('COMPOSE_FILE')?.split(lookUp('COMPOSE_PATH_SEPARATOR') || ':') ?? [];
  const unread = listed.filter((file) => !files.some((each) => path.basename(each) === path.basename(file)));
  if (unread.length === 0 || !listed.some((file) => path.resolve(folder, file) === wishes.file)) return [];
  return [
    warning('compose/files-left-out', {
      place,
      message: `COMPOSE_FILE in .env also has ${unread.join(', ')}, but relais reads only ${path.basename(wishes.file)}, as with docker compose -f.`,
      remedy: 'To read the whole list, name compose.yaml of that folder here. If there is none, create an empty one.',
    }),
  ];
};
