/** A program with `once: yes` behind a site: PHP's own server, with an SQLite database. */
import { openBrowser } from '../../../real/packaged/browser.ts';
import { copiedWithinMs, linesOn, type Probe } from '../probe.ts';
import { probeOfTable } from '../tables.ts';
import { holdersOf, pageOfVersion } from './served.ts';
import type { WorkProbe } from './work-probe.ts';

export const notes = { site: 'notes.test', url: 'http://127.0.0.1:3000', data: '/var/lib/notes' } as const;

export const notesRows: Probe = {
  ...probeOfTable({
    ...{ name: 'notes', driver: 'php-sqlite3', mayLoseMs: copiedWithinMs, counter: 'INTEGER PRIMARY KEY' },
    login: `'sqlite:${notes.data}/notes.db', null, null`,
    ask: `runuser -u www-data -- sqlite3 -readonly -cmd '.timeout 5000' ${notes.data}/notes.db "$1"`,
  }),
  site: notes.site,
};

/** For `services:`. */
export const notesService = `  notes:
    unit: { name: notes, file: ./notes.service, folder: ./notes, packages: [php-cli, php-sqlite3] }
    once: yes
    expect: ${notes.url}/`;

export const notesFiles = (version: string): Readonly<Record<string, string>> => ({
  'notes.service': `[Service]
User=www-data
ExecStart=/usr/bin/php -q -S ${new URL(notes.url).host} -t /srv/relais/notes/current

[Install]
WantedBy=multi-user.target
`,
  'notes/index.php': pageOfVersion(version),
  'notes/notes.php': notesRows.pages['notes.php'] ?? '',
});

export const notesOnce: WorkProbe = {
  name: 'a program on one node',
  watch: (site) => async () => {
    const [address = ''] = site.addresses;
    const holders = await holdersOf(site, address);
    const states = await Promise.all(
      site.nodes.map((node) => linesOn(site.lab, node, 'systemctl is-active notes || :')),
    );
    const { status, text } = await openBrowser(address, notes.site, 'http')('/');
    return [
      ...site.nodes.flatMap((node, at) =>
        holders.includes(node) === (states[at]?.[0] === 'active')
          ? []
          : [`notes.service is ${states[at]?.[0]} on ${node}, and ${holders.join()} has the address`],
      ),
      ...(text === `version ${site.version}`
        ? []
        : [`${notes.site} answers with HTTP ${status}: ${text.slice(0, 200)}`]),
    ];
  },
};
