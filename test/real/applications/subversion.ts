/** Debian's svnserve, at an address of its own: two files for each revision, one that names the newest, and SQLite. */
import { holdersOf } from '../../support/probes/work/served.ts';
import { type Application, password, probeOf, unitOf } from './application.ts';

const folder = '/srv/svn/notes';
const url = 'svn://svn.test/notes';

const create = `set -e; svnadmin create ${folder}; cd ${folder}/conf
sed -i 's/^# password-db/password-db/' svnserve.conf; echo 'ann = ${password}' >>passwd`;

const commits = probeOf({
  name: 'subversion',
  write: `echo $value >value; if [ $act = delete ]; then verb=rm; else verb='put value'; fi
svnmucc --non-interactive -u ann -p ${password} -m "$act $key" $verb ${url}/$key`,
  volume: 'svn',
  list: `svn export -q file://$copy${folder} all; cd all; grep -H . *`,
});

export const subversion: Application = {
  name: 'Subversion',
  files: { 'svnserve.service': unitOf('/usr/bin/svnserve --daemon --foreground --root /srv/svn') },
  clients: ['subversion'],
  setUp: async (scene) => {
    const [node = ''] = await holdersOf(scene, scene.network.addresses[1]);
    await scene.admin.on(node, 'runuser -u www-data -- sh -c "$1"', create);
  },
  probes: [commits],
  folder,
  volume: 'svn',
  check: 'svnadmin verify -q .',
  fetch: `svn checkout -q ${url}; svn log ${url} >log`,
};
