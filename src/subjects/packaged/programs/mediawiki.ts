/** Debian's MediaWiki. Its folder has links to the code in /usr/share, and to /etc/mediawiki/LocalSettings.php. */
import { programText } from '../../../command/program-text.ts';
import { type PackagedProgram, phpAccount, phpHead, programFolder } from '../packaged-program.ts';

const folder = programFolder('mediawiki');

export const mediawiki: PackagedProgram = {
  name: 'mediawiki',
  title: 'MediaWiki',
  packages: ['mediawiki', 'php-mysql', 'php-apcu', 'php-curl', 'php-gd'],
  database: 'mariadb',
  root: '/var/lib/mediawiki',
  written: 'images',
  closed: [
    '/(cache|config|includes|languages|maintenance|mw-config|vendor|images/(deleted|temp))(/|$)',
    String.raw`/images/.*\.ph(p|tml)`,
  ],
  healthPath: '/api.php?action=query&meta=siteinfo&format=json',
  files: (url) => ({
    '/etc/mediawiki/LocalSettings.php': `${phpHead}// Your own settings belong into ${folder}/LocalSettings.php.
require '${folder}/LocalSettings.php';
if ($wgDBpassword === '') $wgDBuser = ${phpAccount};
// Debian's folders for the cache and the logs belong to www-data.
if (is_dir($home = '/var/lib/site-users/' . ${phpAccount})) {
    if ($wgCacheDirectory === '/var/cache/mediawiki') $wgCacheDirectory = $home;
    foreach (['exception', 'fatal'] as $log) $wgDebugLogGroups[$log] = "$home/exception.log";
    $wgDBerrorLog = "$home/exception.log";
}
$wgServer = '${url}';
$wgUploadDirectory = '${folder}/images';
// A job of relais does this work, on one node.
$wgJobRunRate = 0;
`,
  }),
  apacheConf: 'mediawiki.conf',
  jobs: { mediawiki: { every: '1 minute', run: 'php maintenance/runJobs.php --maxtime 25' } },
  signsOfUse: ['/etc/mediawiki/LocalSettings.php'],
  setUp: programText(import.meta.url, './mediawiki.sh'),
  account: 'Admin',
};
