/** Folders of each kind on the volume of their service: of a writable site, of `sync:`, of a program on both nodes, and of one that runs once. */
import { inOwnCopy, type Probe, syncedFolder } from '../../support/probes/probe.ts';
import { probeOfTable } from '../../support/probes/tables.ts';
import { uploadsBelow } from '../../support/probes/uploads.ts';
import { oneHolder, pageOfVersion, pages } from '../../support/probes/work/served.ts';
import { siteName } from '../../support/probes/work/work-probe.ts';
import { pagesIn, type Site } from '../site.ts';

export const writableFolder = `/srv/relais/${siteName}/live`;

/** Under another name, and at another site. It may lose nothing. */
const as = (probe: Probe, name: string, site = siteName): Probe => ({
  ...{ ...probe, name, site, mayLoseMs: 0 },
  pages: Object.fromEntries(
    Object.entries(probe.pages).map(([file, text]) => [file.replace(/^\w+\.php$/, `${name}.php`), text]),
  ),
});

/** It waits for no disk. A node is asked about a copy, because the plain folder of Syncthing has no snapshot. */
export const sqliteIn = (folder: string): Probe => {
  const ask = `own=$(mktemp -d); trap 'rm -r "$own"' EXIT; cp "$copy${folder}"/book.db* "$own"
[ "$(sqlite3 "$own/book.db" 'PRAGMA integrity_check')" = ok ]; sqlite3 "$own/book.db" "$1"`;
  const probe = probeOfTable({
    ...{ name: 'sqlite', driver: 'php-sqlite3', mayLoseMs: 0, counter: 'INTEGER PRIMARY KEY' },
    ...{ login: `'sqlite:${folder}/book.db', null, null`, ask: inOwnCopy(ask, folder) },
  });
  const page = probe.pages['sqlite.php']?.replace('[$sql,', "$db->exec('PRAGMA synchronous = OFF');\n[$sql,");
  return { ...probe, pages: { 'sqlite.php': page ?? '' } };
};

/** One probe has uploads of 20 MB. Three at once would take the lab's second kernel longer than SQLite waits for a lock. */
const small = (probe: Probe): Probe => ({ ...probe, make: (n, bytes = 9000) => probe.make(n, bytes) });

const ofShop = [
  as(uploadsBelow(syncedFolder), 'uploads'),
  as(sqliteIn(syncedFolder), 'sqlite'),
  as(small(uploadsBelow(writableFolder)), 'pictures'),
];
const ofNotes = [as(small(uploadsBelow('/var/lib/notes')), 'notes', 'notes.test')];
const ofLedger = [as(sqliteIn('/var/lib/ledger'), 'ledger', 'ledger.test')];

/** Its own mount of the folder would hide that of the volume. */
const unitOf = (name: string, port: number): string => `[Service]
User=${name}
WorkingDirectory=/var/lib/${name}
ProtectSystem=strict
ReadWritePaths=/var/lib/${name}
PrivateTmp=yes
Environment=PHP_CLI_SERVER_WORKERS=3
ExecStart=/usr/bin/php -d upload_max_filesize=32M -d post_max_size=32M -q -S 127.0.0.1:${port} -t /srv/relais/${name}/current
`;

const programOf = (name: string, port: number): string =>
  `unit: { name: ${name}, file: ./${name}.service, folder: ./${name}, packages: [php-cli, php-sqlite3] }, expect: "http://127.0.0.1:${port}/"`;

export const siteWithFolders: Site = {
  name: 'story-folders',
  debian: '13',
  hosts: 'both-databases-and-volumes',
  engines: [],
  services: [[...ofShop, ...ofNotes, ...ofLedger]],
  isCheckedAtRest: true,
  work: [oneHolder, pages],
  files: ({ web1, web2, arbiter, addresses }, version) => ({
    'relais.yaml': `cluster: story-folders
nodes: { web1: ${web1}, web2: ${web2} }
arbiter: ${arbiter}
fencing: none
failover: patient
services:
  web:
    address: ${addresses[0]}/24
    sync:
      - { folder: ${syncedFolder}, site: ${siteName}, except: [cache] }
      - { folder: /var/lib/notes, site: notes.test }
      - /var/lib/ledger
    nginx:
      packages: [php-sqlite3]
      sites:
        ${siteName}: { root: ./shop, php: yes, writable: yes, default: yes }
        static.test: { root: ./static }
        notes.test: { proxy: "http://127.0.0.1:3001" }
        ledger.test: { proxy: "http://127.0.0.1:3002" }
  notes: { ${programOf('notes', 3001)} }
  ledger: { ${programOf('ledger', 3002)}, once: yes }
`,
    'static/index.html': 'static',
    ...pagesIn('shop', ofShop),
    'shop/index.php': pageOfVersion(version),
    ...{ 'notes.service': unitOf('notes', 3001), 'notes/index.php': 'notes', ...pagesIn('notes', ofNotes) },
    ...{ 'ledger.service': unitOf('ledger', 3002), 'ledger/index.php': 'ledger', ...pagesIn('ledger', ofLedger) },
  }),
};
