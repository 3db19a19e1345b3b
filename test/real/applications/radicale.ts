/** Radicale with Debian's own unit, installed by hand: a file for each event, and caches of them. Its client is cadaver. */
import { type Application, installPackages, password, probeOf } from './application.ts';

const folder = '/var/lib/radicale/collections';
const url = 'http://calendar.test/ann/work/';

const addUser = `set -e; chown radicale: ${folder}; echo ann:${password} >/etc/radicale/users
sed -i -e '/^\\[auth\\]/,/^\\[/{/^type/d}' -e '/^\\[auth\\]/a type = htpasswd' /etc/radicale/config`;

/** cadaver exits with 0 after a failed command. */
const cadaver = (command: string): string =>
  `echo "${command}" | cadaver ${url} >output 2>&1; grep -q succeeded output || { cat output; exit 1; }`;

const events = probeOf({
  name: 'radicale',
  write: `printf '%s\\r\\n' BEGIN:VCALENDAR VERSION:2.0 PRODID:story BEGIN:VEVENT UID:$key DTSTAMP:20270101T090000Z \\
  DTSTART:20270101T090000Z SUMMARY:$value END:VEVENT END:VCALENDAR >event
if [ $act = delete ]; then verb=delete; else verb='put event'; fi
${cadaver('$verb $key.ics')}`,
  volume: 'web',
  list: `cd $copy${folder}/collection-root/ann/work; grep -H ^SUMMARY: * | sed 's/.ics:SUMMARY//'; grep -L ^END:VCALENDAR * || :`,
});

export const radicale: Application = {
  name: 'Radicale',
  files: {},
  clients: ['cadaver', 'curl'],
  install: ({ admin, nodes }) =>
    Promise.all(nodes.map((node) => admin.on(node, `${installPackages} || exit\n${addUser}`, 'radicale'))),
  setUp: ({ admin }) =>
    admin.on(
      'client',
      `echo machine calendar.test login ann password ${password} >/root/.netrc; curl -fsS -u ann:${password} -X MKCALENDAR ${url}`,
    ),
  probes: [events],
  folder,
  volume: 'web',
  check: 'radicale --verify-storage --logging-level error --storage-filesystem-folder "$PWD"',
  fetch: cadaver('ls'),
};
