/** podman's rules are in nftables on Debian 13, and in iptables on Debian 12. */
import { beforeAll, describe } from 'vitest';
import { realHostsImpossible } from '../../../src/extras/lab/choose-engine.ts';
import { compose } from '../../../src/subjects/compose/compose.ts';
import { labForTests } from '../../support/lab-for-tests.ts';
import { on } from '../admin.ts';
import { isAll } from '../extent.ts';
import { imageCases } from './image-cases.ts';
import { rollbackCases } from './rollback-cases.ts';
import { watchedCases } from './watched-cases.ts';

const impossible = await realHostsImpossible();

const install = `export DEBIAN_FRONTEND=noninteractive
apt-get -qq update && apt-get -qq install --no-install-recommends "$@" >/dev/null && systemctl disable --now firewalld`;

describe.skipIf(impossible !== undefined).each(isAll ? (['13', '12'] as const) : (['13'] as const))(
  'a stack on Debian %s',
  (debian) => {
    const { lab } = labForTests({ name: 'stack-watched', debian, nodes: ['web1'] });
    // crun comes with a podman that an admin installs.
    beforeAll(async () => void (await on(lab(), 'web1', install, ...compose.packages, 'crun', 'ufw', 'firewalld')));
    for (const cases of [imageCases, rollbackCases, watchedCases])
      cases((script, ...words) => on(lab(), 'web1', script, ...words));
  },
);
