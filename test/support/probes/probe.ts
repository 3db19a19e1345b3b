/**
 * A probe stands for one kind of data. Its page stores, replaces and deletes values by key, and it lists what a node has of them. visitors.ts writes with it, and
 * judge.ts compares. A new kind of data needs a file here, a line in of-subjects.ts, and a place in a story's site.
 */
import { randomBytes } from 'node:crypto';
import { quote } from '../../../src/command/quote.ts';
import type { Lab } from '../../../src/extras/lab/lab.ts';
import { runOn } from '../../../src/extras/lab/log-in.ts';
import type { Item, Promised, Value, Write } from './judge.ts';

export interface Probe extends Promised {
  /** Its page is NAME.php. */
  readonly name: string;
  /** Of its page. Default: 80. */
  readonly port?: number;
  /** Of its page, if that is not the site of the other probes. */
  readonly site?: string;
  /** Files of the site, by name. */
  readonly pages: Readonly<Record<string, string>>;
  /** Debian packages that the page needs. */
  readonly packages: readonly string[];
  /** One write in so many is a deletion: a multiple of 6, which is the default. */
  readonly deletesOneIn?: number;
  /** Its values are never replaced or deleted. */
  readonly isAppendOnly?: true | undefined;
  /** Writes with an application's own client instead of the page. It may have a working copy, so one runs at a time. */
  readonly runClient?: (
    site: { readonly lab: Lab; readonly ip: string; readonly site: string },
    act: 'store' | 'replace' | 'delete',
    write: Write,
  ) => Promise<Answer>;
  /** Makes the value of the nth write. @param bytes a size that a test asks for; probes with values of one size ignore it */
  readonly make: (n: number, bytes?: number) => Sent;
  /** Lists what the node itself has, not what it could fetch from another one. @throws Error if the node does not answer */
  readonly read: (lab: Lab, node: string) => Promise<readonly Item[]>;
}

/** A value, and the body of the request that carries it. */
export interface Sent {
  readonly value: Value;
  readonly type: string;
  readonly body: Buffer;
}

/** All but the first kind are failures. `not sent` and `absent` have changed nothing; `unknown` may have. */
export type Answer =
  | { readonly kind: 'acknowledged'; readonly node: string }
  | { readonly kind: 'not sent' | 'absent' | 'unknown'; readonly error: string };

/** A power cut may cost all but rows the writes of this long. */
export const copiedWithinMs = 2000;

/** The folder of `sync:`. */
export const syncedFolder = '/var/www/data';

/** Runs a script for which `$copy` is the top of this node's own copy: a snapshot if the service `web` has that folder on a volume, otherwise nothing. */
export const inOwnCopy = (script: string, folder = syncedFolder): string => `set -e; export copy=
if [ -e /etc/relais/volumes/web.json ] && grep -qs '"isInUse": true' /var/lib/relais-volumes/web/copy.json; then
  top=$(mktemp -d); trap 'rm -rf --one-file-system "$top"' EXIT; mkfifo "$top/in" "$top/out"
  /usr/local/lib/relais/volume snapshot web "$top/copy" <"$top/in" >"$top/out" &
  exec 3>"$top/in"; read -r _ <"$top/out"
  [ ! -d "$top/copy${folder}" ] || copy=$top/copy
fi
sh -ec ${quote(script)} sh "$@" 3>&- && code=0 || code=$?
exec 3>&-; [ -z "$!" ] || wait $!; exit $code`;

/**
 * Makes a page from PHP text, which finds `$do` (prepare, store, replace, delete), `$key` and `$value`. It calls `absent()` if there is nothing to replace or
 * to delete. The page answers only after the text has run.
 */
export const pageOf = (text: string): string => `<?php
ini_set('display_errors', '0');
set_exception_handler(function ($e) { http_response_code(503); echo $e->getMessage(); });
set_error_handler(function ($code, $text) { if (error_reporting() & $code) throw new ErrorException($text); });
function absent() { http_response_code(410); exit('it is not there'); }
[$do, $key, $value] = [$_GET['do'], (string) (int) $_GET['key'], $_POST['value'] ?? ''];
${text}
// A container has a name of its own, and gets the node's as a file.
echo 'ok ', is_file('/etc/node') ? trim(file_get_contents('/etc/node')) : gethostname();
`;

export const makeText = (): Sent => {
  const text = randomBytes(8).toString('hex');
  return { value: textValue(text), type: 'application/x-www-form-urlencoded', body: Buffer.from(`value=${text}`) };
};

export const textValue = (text: string): Value => ({ content: text, bytes: text.length });

/** Runs a script of sh as root. @returns the lines of its output @throws Error if it fails */
export const linesOn = async (
  lab: Lab,
  node: string,
  script: string,
  ...words: readonly string[]
): Promise<readonly string[]> => {
  // It runs at the top of the host's cgroups, where each process would weigh as much as all services together.
  const { exitCode, stdout, stderr } = await runOn(lab, node, ['nice', 'sh', '-c', script, 'sh', ...words]);
  if (exitCode !== 0) throw new Error((stderr || stdout).trim().slice(0, 300) || `exit code ${exitCode}`);
  return stdout.split('\n').filter((line) => line !== '');
};
