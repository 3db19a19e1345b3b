/** The commands of a copy, as programs with their parameters. */

import { type Command, script, withStdin, withTimeout } from '../../../command/command.ts';
import { programText } from '../../../command/program-text.ts';
import { removeConditions } from '../../../facts/setup/job-conditions.ts';
import { awaitApt, installApartScript, installTimeoutMs } from '../../../plan/elements/packages.ts';
import type { MovedSites } from '../moved-sites.ts';

const minutesMs = 60_000;

/** Fails if the machine is a member of a cluster. */
export const rememberSecond = withTimeout(script(programText(import.meta.url, './remember.sh')), 5 * minutesMs);

export const makeAccounts = (lines: readonly string[]): Command =>
  withStdin(script(programText(import.meta.url, './make-accounts.sh')), asLines(lines));

/** Writes an archive to its stdout. */
export const packProgram = programText(import.meta.url, './pack.sh');

export const packList = (paths: readonly string[], without: readonly string[]): string =>
  asLines([...paths, ...without.map((path) => `-${path}`)]);

const unpackProgram = `${programText(import.meta.url, './replaced.sh')}\n${programText(import.meta.url, './unpack.sh')}`;

/**
 * Prints files that stay, because the machine has written them itself, and `replaced FOLDER` for what it had before the copies. Fails while it has the
 * service address.
 */
export const unpack = (address: string, folders: readonly string[]): Command =>
  withTimeout(script(unpackProgram, address, ...folders), 24 * 60 * minutesMs);

/** Packages enable their default site and modules. This removes the other links in the folders of these. */
export const disableOthers = (enabled: readonly string[]): Command =>
  script(
    `for folder in $(printf '%s\\n' "$@" | sed 's,/[^/]*$,,' | sort -u); do
  for link in "$folder"/*; do
    case $link in */relais[.-]* | */000-0-relais-*) continue ;; esac
    [ ! -L "$link" ] || printf '%s\\n' "$@" | grep -qxF -- "$link" || rm -- "$link" || exit
  done
done`,
    ...enabled,
  );

const asLines = (lines: readonly string[]): string => lines.map((line) => `${line}\n`).join('');

/** Prints those of the packages that this machine's sources have. */
export const findPackages = (names: readonly string[]): Command =>
  withTimeout(
    withStdin(
      script(`(${awaitApt}) >&2 </dev/null || exit\n${programText(import.meta.url, './find-packages.sh')}`),
      asLines(names),
    ),
    10 * minutesMs,
  );

/** No server starts before its configuration is there, and no script of a package reaches a real database. */
export const installPackages = (names: readonly string[]): Command =>
  withTimeout(script(installApartScript, ...names), installTimeoutMs);

/**
 * Packages put their first pages and passwords into their folders for data. These are newer than the real ones, and would win when the first apply
 * merges the folders. It deletes only what has come since `rememberSecond`, and nothing after the first copy is complete.
 */
export const emptyNewFolders = (folders: readonly string[]): Command =>
  script(
    `cd /var/lib/before-copy && [ ! -e first-copied ] && [ ! -e /var/lib/pacemaker/cib/cib.xml ] || exit 0
for folder; do
  [ ! -d "$folder" ] || [ "$(stat -c %W "$folder")" -le "$(stat -c %Y complete)" ] ||
    find "$folder" -xdev -mindepth 1 -delete || exit
done`,
    ...folders,
  );

const mailCertificate = programText(import.meta.url, './mail-certificate.sh');

/**
 * @param certbot whether it has nothing else to renew
 * @returns undefined if the sites keep the files that they name
 */
export const continueCertificate = (
  { server, tls }: MovedSites,
  service: string,
  certbot: 'rests' | 'goes on',
): Command | undefined => {
  if (tls.kind !== 'renewed by relais') return undefined;
  const { file, usedIn } = tls.certificate;
  const isOfMail = usedIn.some((each) => !/^\/etc\/(nginx|apache2)\//.test(each));
  const pem = `/etc/${server === 'apache' ? 'apache2' : 'nginx'}/relais/${service}.pem`;
  const key = file.replace(/[^/]+$/, 'privkey.pem');
  return script(
    programText(import.meta.url, './continue-certificate.sh'),
    file,
    key,
    pem,
    certbot,
    isOfMail ? mailCertificate : '',
  );
};

/** Prints where it has set aside what was written since the copy. */
export const undoCopy = withTimeout(
  script(
    programText(import.meta.url, './undo.sh'),
    removeConditions,
    programText(import.meta.url, './../../../subjects/set-aside/set-aside.pl'),
  ),
  30 * minutesMs,
);

const mailText = programText(import.meta.url, './mail.sh');

/**
 * @param name of a new machine; '' for a member, on which nothing is renamed
 * @param certbot `off` only if another machine renews the certificates
 * @param units start as soon as the machine has their data
 */
export const settleSecond = (name: string, certbot: 'off' | 'stays', units: readonly string[]): Command =>
  withTimeout(
    script(
      programText(import.meta.url, './settle.sh'),
      ...[name, certbot, mailText, programText(import.meta.url, './start-programs.sh'), ...units],
    ),
    10 * minutesMs,
  );
