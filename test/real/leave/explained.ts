/** Why a machine differs from what it was before relais, when relais has left. docs/start.md has the same for people. */

export type Role = 'kept' | 'other' | 'arbiter';

interface Explanation {
  readonly why: string;
  readonly lines: RegExp;
  /** Default: every machine. */
  readonly on?: readonly Role[];
}

const ofPackages: readonly Explanation[] = [
  { why: 'packages stay', lines: /^[+~] package / },
  { why: 'their files stay', lines: /^\+ file of / },
  {
    why: 'so do users and groups of packages',
    lines: /^\+ (user|group) (hacluster|haclient|mysql|_galera|coroqnetd|postgres|ssl-cert|etcd)$/,
  },
  {
    why: 'adduser and ldconfig have written them',
    lines: /^~ file \/etc\/((passwd|group|shadow|gshadow)-?|ld\.so\.cache)$/,
  },
  { why: 'update-alternatives: one program in the place of another', lines: /^[+~] file \/etc\/alternatives\// },
  { why: 'links of the package init-system-helpers', lines: /^[+-] file \/etc\/rc[0-6S]\.d\// },
  {
    why: 'written by scripts of packages: readline-common, python3, pacemaker, mariadb-server, corosync-qnetd, postgresql, ssl-cert, locales, ca-certificates',
    lines:
      /^\+ file \/etc\/(inputrc|python3\/debian_config|pacemaker\/authkey|mysql\/(my|debian)\.cnf|corosync\/qnetd\/nssdb\/[\w-]+(\.\w+)?|postgresql\/.*|ssl\/.*|apt\/apt\.conf\.d\/02autoremove-postgresql|postgresql-common\/.*|locale\.(conf|gen)|ca-certificates\.conf)$/,
  },
  { why: 'what Debian enables of PHP', lines: /^\+ file \/etc\/php\/[\d.]+\/(cli|fpm|mods-available)\/[\w./-]+\.ini$/ },
  {
    why: 'what Debian enables of Apache',
    lines:
      /^\+ file \/etc\/apache2\/((mods|conf)-enabled\/(?!site|relais)[\w-]+\.(load|conf)|sites-enabled\/000-default\.conf)$/,
  },
  {
    why: 'units that Debian starts with their packages: the logging daemon of cluster-glue, PHP and its sessions, e2fsprogs',
    lines:
      /^\+ (unit |file \/etc\/systemd\/system\/[\w.-]+\.wants\/)(logd\.service|php[\d.]+-fpm\.service|phpsessionclean\.timer|e2scrub_\w+\.\w+)$/,
  },
];

const ofOthers: Explanation = {
  why: 'Debian enables it with its package; it starts no server, since start.conf says manual',
  lines: /^\+ (unit |file \/etc\/systemd\/system\/multi-user\.target\.wants\/)postgresql\.service$/,
  on: ['other'],
};

export const sizesFiles =
  /\/etc\/((mysql|postgresql\/\d+\/main)\/conf\.d\/relais-sizes\.co?nf|php\/[\d.]+\/fpm\/pool\.d\/zz-relais\.conf)$/;

const ofSizes: Explanation = { why: 'PHP and the database keep their sizes', lines: sizesFiles, on: ['kept', 'other'] };

const ofSite: readonly Explanation[] = [
  {
    why: 'the site, its server and its database start at boot',
    lines:
      /^\+ (unit |file \/etc\/systemd\/system\/[\w.-]+\.wants\/)(apache2|mariadb|postgresql|service-address)\.service$/,
  },
  { why: 'the address is set at boot', lines: /^\+ file \/etc\/systemd\/system\/service-address\.service$/ },
  {
    why: 'certificates are renewed, and backups made every night',
    lines:
      /^\+ (unit |file \/etc\/systemd\/system\/(timers\.target\.wants\/)?)site-(certificates|backup)\.(service|timer)$|^\+ file \/etc\/site\/(certificates\.sh|backups|acme-authority\.pem)$/,
  },
  {
    why: 'the configuration of the site, with its certificate',
    lines:
      /^\+ file \/etc\/apache2\/(site\/web\.pem(\.line)?|sites-(available|enabled)\/(000-0-)?site-shop\.test\.conf|conf-enabled\/site(-acme)?\.conf)$/,
  },
  {
    why: 'visitors, and the database for this machine alone',
    lines: /^\+ port tcp (\*:(80|443)|(127\.0\.0\.1|\[::1\]):(3306|5432))$/,
  },
].map((each) => ({ ...each, on: ['kept'] }));

const ofStore: Explanation = { why: 'the backups stay', lines: /^\+ (user|group) relais-store$/, on: ['arbiter'] };

const explanations: readonly Explanation[] = [...ofPackages, ofStore, ofOthers, ofSizes, ...ofSite];

/** @param found lines of differences() */
export const unexplained = (role: Role, found: readonly string[]): readonly string[] =>
  found.filter((line) => !explanations.some(({ lines, on = [role] }) => on.includes(role) && lines.test(line)));
