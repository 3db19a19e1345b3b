/** Saves what an admin would look at after a failure, because the lab is gone when the test has ended. */
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { Lab } from '../../src/extras/lab/lab.ts';
import { runOn } from '../../src/extras/lab/log-in.ts';
import { findDecisiveLines } from './decisive-lines.ts';

const now = `crm_mon -1rfA; corosync-quorumtool; systemctl --failed --no-pager; ip -o address; cat /run/relais-sessions/state /run/relais-visitors/state
for each in database files valkey; do /usr/local/lib/relais/$each state; done
tail -n 200 /var/log/valkey/*.log /var/log/redis/*.log /var/log/apache2/*error.log /var/log/nginx/*error.log; nft list ruleset
find /var/www /var/lib/relais-files /var/lib/php/sessions -type f -printf '%T+ %s %p\\n' | sort | tail -n 3000`;

const webErrors = `tail -q -n 300 /var/log/apache2/*error.log /var/log/nginx/*error.log | grep -E '[[:](error|crit|emerg)]' |
tail -n 3 | cut -c -250`;

/** Also prints their decisive lines, since the output may be all that is left of a run. @param texts further files, by name @returns the folder */
export const keepLogs = async (lab: Lab, sinceMs: number, texts: Readonly<Record<string, string>>): Promise<string> => {
  const folder = mkdtempSync(path.join(tmpdir(), `relais-logs-${lab.name}-`));
  const journal = `journalctl --no-pager -o short-iso-precise --utc --since @${Math.floor(sinceMs / 1000)} | tail -c 3000000`;
  for (const [name, text] of Object.entries(texts)) writeFileSync(path.join(folder, name), text);
  const hosts = await Promise.all(
    lab.hosts.map(async ({ name }) => {
      const run = (script: string) => runOn(lab, name, ['sh', '-c', script]);
      const [log, state, errors] = await Promise.all([run(journal), run(now), run(webErrors)]);
      writeFileSync(path.join(folder, `${name}.journal`), log.stdout + log.stderr);
      writeFileSync(path.join(folder, `${name}.now`), state.stdout + state.stderr);
      const notes = log.exitCode === 0 ? (errors.stdout.match(/.+/g) ?? []) : [`no journal: ${log.stderr.trim()}`];
      return { log: log.stdout, notes: notes.map((note) => `${name}: ${note}`) };
    }),
  );
  const lines = [...findDecisiveLines(hosts.map(({ log }) => log)), ...hosts.flatMap(({ notes }) => notes)];
  process.stdout.write(`${[`From the logs in ${folder}, in UTC:`, ...lines].join('\n  ')}\n`);
  return folder;
};
