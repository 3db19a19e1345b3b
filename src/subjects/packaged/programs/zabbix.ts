/** Debian's Zabbix: its pages, and its server on the node with the address. Its tables come with the server's package. */
import { programText } from '../../../command/program-text.ts';
import { openMark, type PackagedProgram, phpAccount, phpHead } from '../packaged-program.ts';

export const zabbix: PackagedProgram = {
  name: 'zabbix',
  title: 'Zabbix',
  // Without the locale of its language, each page has a warning.
  packages: ['zabbix-frontend-php', 'zabbix-server-mysql', 'php-mysql', 'php-curl', 'php-ldap', 'locales-all'],
  database: 'mariadb',
  root: '/usr/share/zabbix',
  closed: ['/(app|conf|include|local|locale|vendor)(/|$)'],
  healthPath: '/index.php',
  files: () => ({
    '/etc/zabbix/zabbix.conf.php': `${phpHead}$DB['TYPE'] = 'MYSQL';
$DB['SERVER'] = 'localhost';
$DB['DATABASE'] = 'zabbix';
$DB['USER'] = ${phpAccount};
$DB['PASSWORD'] = '';
$DB['DOUBLE_IEEE754'] = true;
$ZBX_SERVER = '127.0.0.1';
$ZBX_SERVER_PORT = '10051';
`,
    '/etc/systemd/system/zabbix-server.service.d/set-up.conf': `# Made by relais: the server ends with an error as long as its tables are missing.
[Unit]
ConditionPathExists=${openMark('zabbix')}
`,
  }),
  apacheConf: 'zabbix-frontend-php.conf',
  // Two of them on one database would destroy each other's data.
  units: ['zabbix-server.service'],
  worker: 'zabbix-server.service',
  signsOfUse: ['/etc/zabbix/zabbix.conf.php'],
  setUp: programText(import.meta.url, './zabbix.sh'),
  grants: `CREATE USER IF NOT EXISTS 'zabbix'@'localhost' IDENTIFIED VIA unix_socket;
GRANT ALL ON zabbix.* TO 'zabbix'@'localhost'`,
  account: 'Admin',
};
