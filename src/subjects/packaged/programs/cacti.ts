/** Debian's Cacti. Its include/config.php is a link to /etc/cacti/debian.php, and root runs that at an upgrade. */
import { programText } from '../../../command/program-text.ts';
import { type PackagedProgram, phpAccount, phpHead, programFolder } from '../packaged-program.ts';

export const cacti: PackagedProgram = {
  name: 'cacti',
  title: 'Cacti',
  packages: ['dbconfig-no-thanks', 'cacti', 'php-intl', 'iputils-ping'],
  database: 'mariadb',
  root: '/usr/share/cacti/site',
  closed: ['/(cache|cli|log|mibs|resource|rra|scripts)(/|$)'],
  healthPath: '/service_check.php',
  keepsAccount: true,
  notCopied: ['/log/*', '/cache/*/*'],
  copied: ['/var/lib/cacti/rra'],
  files: () => ({
    '/etc/cacti/debian.php': `${phpHead}$database_type = 'mysql';
$database_default = 'cacti';
$database_hostname = 'localhost';
$database_username = ${phpAccount};
$database_password = '';
$poller_id = 1;
$url_path = '/';
$cacti_session_name = 'Cacti';
$disable_log_rotation = true;
$path_csrf_secret = '${programFolder('cacti')}/secret';
`,
    '/etc/cron.d/cacti': "# Made by relais: Cacti's poller is a job of relais, so that it runs on one node.\n",
  }),
  apacheConf: 'cacti.conf',
  jobs: { cacti: { every: '5 minutes', run: 'php poller.php' } },
  setUp: programText(import.meta.url, './cacti.sh'),
  grants: "GRANT SELECT ON mysql.time_zone_name TO '@OWNER@'@'localhost'",
  account: 'admin',
};
