/** Changes installed packages, whose scripts get copies of the cluster's databases. */
import { programText } from '../../command/program-text.ts';
import { quote } from '../../command/quote.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { installMarker } from '../../facts/packages.ts';
import { enginesOf } from '../../subjects/database-engines.ts';
import { emptyDatabasesText } from './packages.ts';

export const aptOptions = '-q -y -o DPkg::Lock::Timeout=300 -o Dpkg::Use-Pty=0';

/** Configuration files that an admin has changed stay. The marker says `yes` while the scripts must not reach the data. */
export const aptStart = `export DEBIAN_FRONTEND=noninteractive NEEDRESTART_MODE=l LC_ALL=C.UTF-8
marker=${installMarker}
apt="apt-get ${aptOptions} -o Dpkg::Options::=--force-confdef -o Dpkg::Options::=--force-confold"
add="$apt install --no-remove"
trap 'dpkg --audit | grep -q . || rm -f "$marker"' EXIT
cd /`;

/** Defines `apart`, which notes in `changesFile` what the scripts have changed. */
export const apartStart = (config: ClusterConfig, changesFile: string): string => `${aptStart}
changes=${changesFile} engines="${enginesOf(config)
  .map(({ name }) => name)
  .join(' ')}"
empty_databases=${quote(emptyDatabasesText)}
on_copies=${quote(programText(import.meta.url, './on-copies.sh'))}
${programText(import.meta.url, './apart.sh')}`;

/** A command that installs the files $@. dpkg also replaces a package that is half installed, which apt would try to finish first. */
export const installFiles = `dpkg --force-confdef --force-confold --unpack "$@" && dpkg --force-confdef --force-confold --configure -a`;
