import { describe, expect, test } from 'vitest';
import { readByCompose, readByRelais } from '../../../test/compose/compared.ts';
import { projectsOf } from '../../../test/compose/projects.ts';
import { on } from '../../../test/real/admin.ts';
import { labForTests } from '../../../test/support/lab-for-tests.ts';
import { realHostsImpossible } from '../../extras/lab/choose-engine.ts';
import { runOn } from '../../extras/lab/log-in.ts';

const impossible = await realHostsImpossible();
const projects = await projectsOf(52, 200);

const install =
  'apt-get -qq update; DEBIAN_FRONTEND=noninteractive apt-get -qq install --no-install-recommends docker-compose';

/** Writes the files of its input, and prints a line for each project. No Docker runs for that. */
const readAll = `mkdir /srv/projects && cd /srv/projects || exit
while read -r file content; do mkdir -p "\${file%/*}" && printf %s "$content" | base64 -d >"$file"; done
for at in $(ls | sort -n); do
  (cd "$at" && env -i PWD="$PWD" /usr/libexec/docker/cli-plugins/docker-compose config --format json | tr -d '\\n')
  echo
done`;

describe.skipIf(impossible !== undefined)('Docker Compose of Debian 13', () => {
  const { lab } = labForTests({ name: 'compose-config', debian: '13', nodes: ['one'], hosts: 'bare' });

  test(`reads ${projects.length} projects as relais does`, async () => {
    await on(lab(), 'one', install);
    const stdin = projects
      .flatMap((project, at) => Object.entries(project).map(([file, text]) => `${at}/${file} ${btoa(text)}\n`))
      .join('');
    const { stdout, stderr } = await runOn(lab(), 'one', ['sh', '-c', readAll], { stdin, timeoutMs: 600_000 });
    const answers = stdout.split('\n').filter(Boolean);
    expect(answers, stderr.slice(-2000)).toHaveLength(projects.length);
    for (const [at, project] of projects.entries())
      expect(readByRelais(project, `/srv/projects/${at}`), JSON.stringify(project, undefined, 1)).toEqual(
        readByCompose(answers[at] ?? ''),
      );
  });
});
