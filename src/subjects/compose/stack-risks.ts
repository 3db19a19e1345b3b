/** Reports where a stack runs otherwise than with Docker, and may still be right. */

import path from 'node:path';
import { quote } from '../../command/quote.ts';
import { refuseRisks } from '../../config/accept.ts';
import { folderOf, volumesFolder } from '../../config/stack-names.ts';
import { type Diagnostic, note, type Place, warning } from '../../diagnostic/diagnostic.ts';
import { builtMark } from './build.ts';
import { longestStopS, secondsOf } from './container-options.ts';
import { databaseDifferences } from './database-differences.ts';
import { fieldsOf } from './fields.ts';
import { ignoredKeys } from './ignored-keys.ts';
import { needsAnswer, outerOf } from './mounts.ts';
import { networkDifferences } from './networks.ts';
import { overlapFaults } from './overlap.ts';
import { proxyLabels } from './proxy-labels.ts';
import { type Find, type Reading, type Sorted, within } from './reading.ts';
import { volumeAnswers } from './volume-answers.ts';
import { ownersOf } from './volume-owner.ts';

export const findRisks = (sorted: Sorted, reading: Reading): readonly Diagnostic[] => {
  const { account, place } = sorted;
  return [
    ...notCopied(reading, place),
    ...(account?.user === 'postgres' ? asSuperuser(reading, place) : []),
    ...[
      proxyLabels,
      networkDifferences,
      ignoredKeys,
      overrides,
      unsetVariables,
      shortenedValues,
      volumeRisks,
      volumeAnswers,
      overlapFaults,
      databaseDifferences,
      longStops,
      restoredImages,
      demoted,
      ownProxies,
    ].flatMap((find) => find(sorted, reading)),
  ];
};

/** It often has settings for the developer's machine. */
const overrides: Find = ({ place }, { compose: { files, lookUp } }) =>
  files
    .filter((file) => /compose\.override\.ya?ml$/.test(file) && !lookUp('COMPOSE_FILE'))
    .map((file) =>
      note('compose/override', {
        place,
        message: `${file} counts on the nodes, too, as for docker compose up.`,
        remedy: `To leave it out, write into .env: COMPOSE_FILE=${path.basename(files[0] ?? '')}`,
      }),
    );

const unsetVariables: Find = ({ programs, replaced }, { compose }) => {
  const used = compose.unset.filter(({ service }) => [...programs, ...replaced].some(({ name }) => name === service));
  const [first] = used;
  if (first === undefined) return [];
  const names = [...new Set(used.map(({ variable }) => variable))];
  return [
    warning('compose/unset', {
      place: compose.placeOf('services', first.service),
      message: `The containers get an empty text for ${names.join(', ')}: .env has no value, and variables of your shell do not count.`,
      remedy: `Write the values into .env. If one should be empty: ${first.variable}=`,
    }),
  ];
};

/** The word after the $ may be a part of a password, so neither it nor its line is shown. */
const shortenedValues: Find = ({ place }, { compose }) =>
  [...compose.shortened].flatMap(([file, [...names]]) =>
    names.length === 0
      ? []
      : warning('compose/unset', {
          place,
          message: `The value of ${names.join(', ')} in ${path.relative(compose.folder, file)} loses a part: a $ in it begins a variable that has no value.`,
          remedy: `If the $ belongs to the value, use single quotes: ${names[0]}='…'. Otherwise set that variable above.\nDocker drops that part, too. If the shorter value is in use already, write that.`,
        }),
  );

const volumeRisks: Find = ({ programs }, reading) => {
  const { name: stack, compose, wishes, disk } = reading;
  const all = programs.flatMap(({ volumes }) => volumes);
  return programs.flatMap(({ name, volumes }) =>
    volumes.flatMap((volume) => {
      const { key, isReadOnly } = volume;
      const risk = (code: string, message: string, remedy: string): Diagnostic =>
        warning(code, { place: compose.placeOf('services', name, 'volumes'), message, remedy });
      const [isFolder = true] = within(reading, name, () => needsAnswer(volume, reading));
      const [outer, folder] = [outerOf(volume, all), `${volumesFolder(stack)}/${folderOf(key, wishes)}`];
      if (!isFolder) {
        if (isReadOnly || !key.startsWith('.') || wishes.volumes[key] === 'copy') return [];
        const remedy = 'put it into a folder, and give the container that folder.';
        if (disk.textOf(path.resolve(compose.folder, key), 'bytes')?.trim() === '')
          return risk(
            'compose/written-file',
            `${key} is empty, so ${name} probably writes it, but a single file is read-only on the nodes.`,
            `To let it write, ${remedy}`,
          );
        return note('compose/read-only-file', {
          place: compose.placeOf('services', name, 'volumes'),
          message: `${name} may write ${key} with Docker, but a single file is read-only on the nodes.`,
          remedy: `If it writes it, ${remedy}\nOtherwise add :ro here, or to volumes in relais.yaml: ${key}: copy`,
        });
      }
      if (outer !== undefined && wishes.volumes[key] === 'sync' && wishes.volumes[outer] === 'sync')
        return risk(
          'compose/folder-apart',
          `${key} has its own line under volumes, so its files are not those inside ${outer}.`,
          `To share them, move the files of ${folder} there, and remove that line.`,
        );
      if (fieldsOf(fieldsOf(compose.top.volumes)[key]).external && wishes.volumes[key] === 'sync')
        return {
          ...risk(
            'compose/external-volume',
            `The volume ${key} is external. The containers get ${folder}, not the volume of Docker.`,
            'If that one has data, copy them there before the first start.',
          ),
          severity: 'note',
        };
      return [];
    }),
  );
};

const longStops: Find = ({ programs }, reading) =>
  programs
    .filter(({ name, fields }) =>
      within(reading, name, () => secondsOf(fields.stop_grace_period ?? '')).some((each) => each > longestStopS),
    )
    .map(({ name }) =>
      warning('compose/long-stop', {
        place: reading.compose.placeOf('services', name, 'stop_grace_period'),
        message: `At a move or a new version, ${name} is killed ${longestStopS} s after the signal, before its stop_grace_period ends.`,
        remedy: 'Let it repeat a task that it did not finish, or choose a time when it has no long one.',
      }),
    );

const demoted: Find = ({ programs, place }, { wishes }) => {
  const names = ownersOf(programs, wishes).demoted;
  if (names.length === 0) return [];
  return [
    note('compose/not-as-root', {
      place,
      message: `${names.join(', ')} will run as an ordinary user. An image that needs root at its start fails then.`,
      remedy: `To run it as root, on Debian 13, write under compose: writes-as: { ${names[0]}: any }`,
    }),
  ];
};

const ownProxies: Find = ({ programs }, { wishes, compose }) =>
  programs
    .filter(({ reference, name }) => /traefik|caddy|swag|proxy/.test(`${reference} ${name}`))
    .filter(
      ({ name, fields }) =>
        /\b443\b/.test(JSON.stringify(fields.ports ?? '')) &&
        (wishes.front?.target ?? `${name}:`).startsWith(`${name}:`),
    )
    .flatMap(({ name }) =>
      wishes.front === undefined
        ? []
        : warning('compose/own-proxy', {
            place: compose.placeOf('services', name, 'ports'),
            message: `${name} gets the visitors of ${wishes.front.site} by http. If it redirects them to HTTPS, they never get a page.`,
            remedy: `Switch that off in its settings. Or write under compose: without: [${name}], and the port of the program behind it: port: SERVICE:PORT`,
          }),
    );

const restoredImages: Find = ({ programs, place }, { compose }) =>
  programs
    .filter(({ builtFrom, build }) => builtFrom !== undefined && build === undefined)
    .map(({ name }) =>
      warning('compose/not-built', {
        place,
        message: `The image of ${name} is the one from the backups, and changes of its files do not count.`,
        remedy: `Put the files back from which it is built. Then: rm ${quote(path.join(compose.folder, builtMark(name)))}`,
      }),
    );

/** Data never go from the controller to the nodes: they would replace newer ones. */
const notCopied = ({ name, wishes, compose, disk }: Reading, place: Place | undefined): readonly Diagnostic[] =>
  Object.entries(wishes.volumes)
    .filter(
      ([key, answer]) => answer === 'sync' && key.startsWith('.') && disk.hasContent(path.resolve(compose.folder, key)),
    )
    .map(([key]) =>
      warning('compose/not-copied', {
        place,
        message: `${key} has files on this machine, and relais does not copy them to the nodes.`,
        remedy: `If they are settings that no container changes, write ${key}: copy. If they are data, put them into ${volumesFolder(name)}/${folderOf(key, wishes)} on the node with the address, and rename the folder here.`,
      }),
    );

const asSuperuser = ({ name, accepted }: Reading, place: Place | undefined): readonly Diagnostic[] =>
  refuseRisks(accepted, [
    {
      ...{ name: `superuser:${name}`, code: 'compose/superuser', place },
      message: 'The containers log in as postgres, who may read and change every database, and files of the node.',
      remedy:
        'For a new stack, give the database service another POSTGRES_USER and POSTGRES_DB, and the programs the same.',
    },
  ]);
