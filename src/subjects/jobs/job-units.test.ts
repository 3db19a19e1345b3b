import { expect, it } from 'vitest';
import { payloads } from '../../../test/injection/payloads.ts';
import { readConfig } from '../../config/read-config.ts';
import { serviceText } from './job-units.ts';

/** Reads a command line as systemd does: systemd.service(5), "COMMAND LINES". */
const argumentsIn = (line: string): readonly string[] =>
  [...line.matchAll(/"((?:[^"\\]|\\.)*)"|(\S+)/g)].map(([, quoted, plain = '']) =>
    (quoted ?? plain).replaceAll(
      /\\(.)|\$\$|%%/g,
      (same, escaped?: string) => escaped?.replace('n', '\n') ?? same.slice(1),
    ),
  );

it('gives the shell each command as it is in the file', () => {
  const commands = ['php bin/mail.php "50%" $HOME', String.raw`printf 'a\nb' | sed "s/%h/$$/"`, ...payloads];
  for (const run of commands) {
    const file = { cluster: 'c', nodes: { one: '192.0.2.11' }, fencing: 'none' };
    const service = { address: '192.0.2.9/24', jobs: { mail: { at: '07:00', run, user: 'anna', folder: '/srv/app' } } };
    const { config } = readConfig(JSON.stringify({ ...file, services: { web: service } }), 'relais.yaml');
    const [web] = config?.services ?? [];
    const [job] = web?.jobs ?? [];
    if (web === undefined || job === undefined) continue;
    const lines = serviceText(web, job, 'relais').split('\n');
    const [command = ''] = lines.filter((line) => line.startsWith('ExecStart='));
    const script = run.includes('\n') ? `set -e\n${run.trimEnd()}` : run;
    expect(argumentsIn(command.replace('ExecStart=', ''))).toEqual(['/bin/sh', '-c', `cd /srv/app || exit; ${script}`]);
    expect(lines).toHaveLength(23);
  }
});
