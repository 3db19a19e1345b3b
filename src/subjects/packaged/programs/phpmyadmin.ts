/** Debian's phpMyAdmin. It reads /etc/phpmyadmin/conf.d after its own settings. */
import { programText } from '../../../command/program-text.ts';
import { type PackagedProgram, phpAccount, phpHead, programFolder } from '../packaged-program.ts';

export const phpmyadmin: PackagedProgram = {
  name: 'phpmyadmin',
  title: 'phpMyAdmin',
  packages: ['dbconfig-no-thanks', 'phpmyadmin', 'php-zip'],
  database: 'mariadb',
  root: '/usr/share/phpmyadmin',
  closed: ['/(libraries|locale|setup|sql|templates)(/|$)'],
  healthPath: '/js/messages.php',
  files: () => ({
    '/etc/phpmyadmin/conf.d/relais.php': `${phpHead}$cfg['blowfish_secret'] = trim(file_get_contents('${programFolder('phpmyadmin')}/secret'));
$cfg['TempDir'] = sys_get_temp_dir() . '/phpmyadmin';
$cfg['Servers'] = [1 => [
    'auth_type' => 'cookie',
    // Not the socket: there, MariaDB accepts the account that PHP runs as with any password.
    'host' => '127.0.0.1',
    'controlhost' => 'localhost',
    'controluser' => ${phpAccount},
    'pmadb' => 'phpmyadmin',
]];
`,
  }),
  setUp: programText(import.meta.url, './phpmyadmin.sh'),
  grants: `CREATE USER IF NOT EXISTS 'phpmyadmin-admin'@'127.0.0.1' IDENTIFIED BY '@PASSWORD@';
GRANT ALL ON *.* TO 'phpmyadmin-admin'@'127.0.0.1' WITH GRANT OPTION`,
  account: 'phpmyadmin-admin',
};
