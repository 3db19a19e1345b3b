/** `relais restore`: brings a site back on new machines, from the store of its backups. */

import { isIP } from 'node:net';
import { InvalidArgumentError } from 'commander';
import type { RestoreFlags } from '../restore/run-restore.ts';
import type { Verb } from '../verb.ts';

export const restore: Verb = (program, cliContext) => {
  program
    .command('restore')
    .summary('bring the site back on new machines, after the loss of all nodes')
    .description(
      'Needs only the store of the backups and its password. Shows which moment comes back, and asks once. Then it restores database, files and certificates, writes relais.yaml and the sites into a new folder, and applies it. An interrupted restore continues when it is run again.',
    )
    .argument('<machines...>', 'the new machines: destinations for ssh, such as root@192.0.2.21')
    .requiredOption('--from <store>', 'arbiter://ADDRESS/CLUSTER, sftp://USER@HOST/FOLDER or s3://HOST/BUCKET/FOLDER')
    .option('--password-file <file>', 'the password of the backups; default: ./backup-password, or a question')
    .option('--to <time>', 'an earlier moment than the newest, such as "2026-12-22 14:29"')
    .option('--address <address>', 'another address for visitors: 192.0.2.20/24, or SERVICE=192.0.2.20/24', readServed)
    .option('--arbiter <address>', 'a new arbiter, if the old one is lost', readIp)
    .option('--gone <address>', 'an old address at which another machine answers now', readIps)
    .option('--folder <folder>', 'the new folder for relais.yaml and the sites; default: the name of the cluster')
    .option('--rehearse', 'try it on spare machines while the site runs: they send no backups, and run no jobs')
    .option('-y, --yes', 'restore without a question')
    .addHelpText(
      'after',
      `
Examples:
  relais restore --from arbiter://192.0.2.13/shop root@new1 root@new2
  relais restore --from sftp://backup@192.0.2.50/shop root@new1 root@new2 --address 198.51.100.20/24 --arbiter 198.51.100.13
  relais restore --rehearse --from arbiter://192.0.2.13/shop root@try1 root@try2 --address 192.0.2.30/24 --arbiter 192.0.2.33`,
    )
    .action(async (machines: readonly string[], flags: RestoreFlags) => {
      const { runRestore } = await import('../restore/run-restore.ts');
      await runRestore(machines, flags, cliContext);
    });
};

const readIp = (text: string): string => {
  if (isIP(text) === 0) throw new InvalidArgumentError('Give an IP address, such as 192.0.2.13.');
  return text;
};

const readIps = (text: string, before: readonly string[] = []): readonly string[] => [...before, readIp(text)];

type Served = NonNullable<RestoreFlags['address']>;

const readServed = (text: string, before: Served = new Map()): Served => {
  const [, service = '', address = '', ip = ''] = /^(?:([\w-]+)=)?(([^/]*)(?:\/\d{1,3})?)$/.exec(text) ?? [];
  if (isIP(ip) === 0) throw new InvalidArgumentError('Give an address with its prefix, such as 192.0.2.20/24.');
  return new Map([...before, [service, [...(before.get(service) ?? []), address]]]);
};
