/** Adds the lines to a restored relais.yaml with which its first apply is safe, and does not stop. Each function returns sentences about them. */
import type { Document } from 'yaml';
import { unacceptedRisks } from '../../actions/unaccepted-risks.ts';
import { hasOpenTie } from '../../config/corosync-conf.ts';
import { whyNoMirror } from '../../config/mirrored-folders.ts';
import { readConfig } from '../../config/read-config.ts';
import { set } from './document.ts';

/** The files and tables in such a backup belong to www-data, and its applications log in as that. */
export const keepSharing = (file: Document): readonly string[] => {
  const { config, faulty } = readConfig(file.toString(), 'relais.yaml');
  const { services = [] } = config ?? faulty ?? {};
  const hasValkey = services.some(({ valkey }) => valkey !== undefined);
  const sites = services.flatMap(({ name, server }) =>
    (server?.sites ?? []).map((site) => ({
      ...site,
      kind: server?.kind,
      at: ['services', name, server?.kind ?? '', 'sites', site.serverName],
    })),
  );
  const lines = sites.flatMap(({ at, kind, php, conf, user, isUserUnwritten, isAlone }, index) => {
    const alike = sites.filter((each) => each.kind === kind);
    const isShared = isUserUnwritten && (php ?? conf) !== undefined && (php ?? !isAlone);
    return [
      ...(isShared ? [[at, 'user', 'www-data'] as const] : []),
      ...(!isShared && hasValkey && php && user !== undefined && !isAlone ? [[at, 'valkey', 'shared'] as const] : []),
      ...(alike.length > 1 && alike[0] === sites[index] ? [[at, 'default', 'yes'] as const] : []),
    ];
  });
  for (const [at, field, value] of lines) set(file, [...at, field], value);
  const added = [...new Set(lines.map(([, field, value]) => `${field}: ${value}`))];
  return added.length === 0 ? [] : [`The sites run as in the backup, by these lines: ${added.join(', ')}.`];
};

/** A restore must not stop for want of a third machine. The files of stacks are not here yet, so each may have data. */
export const acceptRisks = (file: Document): readonly string[] => {
  const { config } = readConfig(file.toString(), 'relais.yaml');
  if (config === undefined) return [];
  const stacks = [...config.services, ...config.backends].filter(({ server }) => server?.compose !== undefined);
  const isAtRisk = unacceptedRisks(config).some(({ name }) => name === 'split-brain');
  const split = isAtRisk || (stacks.length > 0 && hasOpenTie(config)) ? ['split-brain'] : [];
  const late = (config.nodes.length > 1 && whyNoMirror(config) !== undefined ? stacks : [])
    .filter(({ server }) => Object.values(server?.compose?.volumes ?? {}).includes('sync'))
    .map(({ name }) => `asynchronous-files:${name}`);
  const ofServices = unacceptedRisks(config).flatMap(({ name }) =>
    name?.startsWith('asynchronous-files:') ? name : [],
  );
  const added = [...new Set([...split, ...ofServices, ...late])].filter((word) => !config.accept?.includes(word));
  if (added.length > 0) set(file, ['accept'], [...(config.accept ?? []), ...added]);
  return added.map((word) =>
    word === 'split-brain'
      ? 'The file has accept: [split-brain], because both nodes store data when they lose their connection. Afterwards, replace that line by an arbiter or fence devices.'
      : `The file has accept: [${word}], because these machines can have no mirrored volume. Remove that word when you have two nodes and an arbiter.`,
  );
};

/** The application no longer knows what they did after the backup. */
export const pauseJobs = (file: Document): readonly string[] => {
  const { config, faulty } = readConfig(file.toString(), 'relais.yaml');
  if (!(config ?? faulty)?.services.some(({ jobs = [], workers = [] }) => jobs.length + workers.length > 0)) return [];
  set(file, ['pause-jobs'], 'yes');
  return [
    'Jobs and workers are paused, because they would repeat mails and payments from after the backup. To start them, delete pause-jobs in the file, and run: relais apply',
  ];
};
