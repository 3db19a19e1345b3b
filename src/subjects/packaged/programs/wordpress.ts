/** Debian's WordPress. Its wp-config.php reads /etc/wordpress/config-default.php for all host names. */
import { programText } from '../../../command/program-text.ts';
import { type PackagedProgram, phpAccount, phpHead, programFolder } from '../packaged-program.ts';

const folder = programFolder('wordpress');

export const wordpress: PackagedProgram = {
  name: 'wordpress',
  title: 'WordPress',
  packages: [
    ...['wordpress', 'wordpress-l10n', 'wordpress-theme-twentytwentyfive|wordpress-theme-twentytwentythree'],
    ...['php-curl', 'php-intl', 'php-mbstring', 'php-xml', 'php-zip'],
  ],
  database: 'mariadb',
  root: '/usr/share/wordpress',
  written: 'wp-content',
  closed: [String.raw`/wp-content/uploads/.*\.ph(p|tml)`, String.raw`/wp-content/debug\.log`],
  answersAll: true,
  healthPath: '/',
  hasPlugins: true,
  files: (url) => ({
    '/etc/wordpress/config-default.php': `${phpHead}// Your own settings belong into ${folder}/settings.php.
define('DB_NAME', 'wordpress');
define('DB_USER', ${phpAccount});
define('DB_PASSWORD', '');
define('DB_CHARSET', 'utf8mb4');
define('WP_HOME', '${url}');
define('WP_SITEURL', '${url}');
define('WP_CONTENT_DIR', '${folder}/wp-content');
define('FS_METHOD', 'direct');
// A job of relais does this work, on one node.
define('DISABLE_WP_CRON', true);
// It requests its own pages, for example to test an edited plugin. The nodes need not know its name for that.
require_once '/usr/share/wordpress/wp-includes/plugin.php';
add_action('http_api_curl', fn ($curl) => curl_setopt($curl, CURLOPT_CONNECT_TO, ['${url.replace(/^.*\//, '')}::127.0.0.1:']));
require '${folder}/settings.php';
`,
  }),
  jobs: { wordpress: { every: '1 minute', run: 'HTTP_HOST=default php wp-cron.php' } },
  signsOfUse: ['/etc/wordpress/config-*.php'],
  setUp: programText(import.meta.url, './wordpress.sh'),
  account: 'admin',
};
