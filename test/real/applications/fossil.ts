/** Debian's Fossil, behind a site: a repository is one SQLite database, which each request opens again. */
import { type Application, password, probeOf, unitOf } from './application.ts';

const folder = '/srv/fossil';
const clone = `fossil clone --save-http-password http://ann:${password}@fossil.test/ notes.fossil >/dev/null`;

const addUser = `set -e; cd ${folder}; export FOSSIL_HOME=/tmp
fossil user new ann '' ${password} -R notes.fossil; fossil user capabilities ann v -R notes.fossil`;

const commits = probeOf({
  name: 'fossil',
  // A commit succeeds even if its automatic push fails. Without --hash, it misses a change of the same size within a second.
  write: `[ -d files ] || { ${clone}; fossil open --nosync --workdir files notes.fossil >/dev/null; }
cd files; if [ $act = delete ]; then rm $key; else echo $value >$key; fi
fossil addremove >/dev/null; fossil commit --hash --nosync --no-prompt -m "$act $key" >/dev/null
fossil push >../output 2>&1 && ! grep -qi error ../output && [ "$(fossil sql 'SELECT count(*) FROM unsent')" = 0 ] ||
  { cat ../output; exit 1; }`,
  volume: 'web',
  list: `cp $copy${folder}/notes.fossil* .; HOME=$PWD fossil tarball trunk all.tgz --name all -R notes.fossil
tar -xf all.tgz; cd all; grep -H . *`,
});

export const fossil: Application = {
  name: 'Fossil',
  files: {
    'fossil.service': unitOf(
      `/usr/bin/env FOSSIL_HOME=/tmp fossil server --port 127.0.0.1:8081 --create ${folder}/notes.fossil`,
    ),
  },
  clients: ['fossil'],
  setUp: async (scene) => scene.admin.on((await scene.roles()).active, 'runuser -u www-data -- sh -c "$1"', addUser),
  probes: [commits],
  folder,
  volume: 'web',
  check: `HOME=$PWD fossil test-integrity -R notes.fossil >../output; tail -n 2 ../output | tr '\\r' '\\n' | tail -n 2
grep -q ' 0 errors' ../output; grep -q 'integrity-check: ok' ../output`,
  fetch: clone,
};
