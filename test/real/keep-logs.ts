/** Saves what an admin would look at after a failure, because the lab is gone when the test has ended. */
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { Lab } from '../../src/extras/lab/lab.ts';
import { runOn } from '../../src/extras/lab/log-in.ts';

const now = `crm_mon -1rfA; systemctl --failed --no-pager; ip -o address; cat /run/relais-sessions/state /run/relais-visitors/state
for each in database files valkey; do /usr/local/lib/relais/$each state; done
tail -n 200 /var/log/valkey/*.log /var/log/redis/*.log /var/log/apache2/*error.log
find /var/www /var/lib/relais-files /var/lib/php/sessions -type f -printf '%T+ %s %p\\n' | sort | tail -n 3000`;

/** @param texts further files, by name @returns the folder */
export const keepLogs = async (lab: Lab, sinceMs: number, texts: Readonly<Record<string, string>>): Promise<string> => {
  const folder = mkdtempSync(path.join(tmpdir(), `relais-logs-${lab.name}-`));
  const journal = `journalctl --no-pager -o short-precise --since @${Math.floor(sinceMs / 1000)} | tail -c 3000000`;
  for (const [name, text] of Object.entries(texts)) writeFileSync(path.join(folder, name), text);
  await Promise.all(
    lab.hosts.flatMap((host) =>
      Object.entries({ journal, now }).map(async ([name, script]) => {
        const { stdout, stderr } = await runOn(lab, host.name, ['sh', '-c', script]);
        writeFileSync(path.join(folder, `${host.name}.${name}`), stdout + stderr);
      }),
    ),
  );
  return folder;
};
