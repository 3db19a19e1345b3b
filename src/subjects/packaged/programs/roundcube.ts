/** Debian's Roundcube. It reads its settings from the folder that ROUNDCUBE_CONFIG_DIR names. */
import { programText } from '../../../command/program-text.ts';
import { type PackagedProgram, programFolder } from '../packaged-program.ts';

const settings = `${programFolder('roundcube')}/config`;
const tool = (name: string): string => `ROUNDCUBE_CONFIG_DIR=${settings} /usr/share/roundcube/bin/${name}`;

export const roundcube: PackagedProgram = {
  name: 'roundcube',
  title: 'Roundcube',
  packages: ['dbconfig-no-thanks', 'roundcube-core', 'roundcube-mysql', 'php-gd', 'php-xml', 'php-zip'],
  database: 'mariadb',
  root: '/var/lib/roundcube/public_html',
  closed: [String.raw`/.*/(composer\.json|meta\.json|README|CHANGELOG)`],
  environment: { ROUNDCUBE_CONFIG_DIR: settings },
  keepsAccount: true,
  healthPath: '/',
  files: () => ({}),
  units: ['roundcube-cleandb.timer', 'roundcube-gc.timer'],
  jobs: {
    'roundcube-cleandb': { every: '12 hours', run: tool('cleandb.sh') },
    'roundcube-gc': { every: '30 minutes', run: tool('gc.sh') },
  },
  setUp: programText(import.meta.url, './roundcube.sh'),
};
