/** Debian's DokuWiki. Its inc/preload.php reads /etc/dokuwiki/preload.php, which may name another folder of settings. */
import { programText } from '../../../command/program-text.ts';
import { type PackagedProgram, phpHead, programFolder } from '../packaged-program.ts';

const folder = programFolder('dokuwiki');

export const dokuwiki: PackagedProgram = {
  name: 'dokuwiki',
  title: 'DokuWiki',
  packages: ['dokuwiki', 'php-gd', 'php-intl', 'php-mbstring', 'php-xml'],
  root: '/usr/share/dokuwiki',
  closed: ['/(bin|conf|data|inc|vendor)(/|$)'],
  healthPath: '/lib/exe/manifest.php',
  notCopied: ['/data/cache/*', '/data/locks/*', '/data/log/*', '/data/tmp/*'],
  cache: 'data/cache',
  files: () => ({ '/etc/dokuwiki/preload.php': `${phpHead}define('DOKU_CONF', '${folder}/conf/');\n` }),
  apacheConf: 'dokuwiki.conf',
  signsOfUse: ['/var/lib/dokuwiki/data/attic/*', '/etc/dokuwiki/preload.php'],
  setUp: programText(import.meta.url, './dokuwiki.sh'),
  account: 'admin',
};
