/** Images for stacks on hosts. They are made from Debian's packages, so that no registry has them. */

/**
 * Returns a script that makes `localhost/NAME:1`. Its arguments name further packages, which need no others.
 * @param complete a script that adds to the image's files, which are in root/
 */
export const makeImageOf = (name: string, packages: readonly string[], complete = ''): string => `set -e
top=$(mktemp -d); cd "$top"; mkdir -p root/usr/bin root/usr/lib root/usr/lib64 root/etc debs/partial; mkdir -m 1777 root/tmp; : >none
for folder in bin lib lib64; do ln -s "usr/$folder" "root/$folder"; done
apt-get -qq update
DEBIAN_FRONTEND=noninteractive apt-get -qq install --no-install-recommends podman runc >/dev/null
apt-get -qq -o Dir::State::status="$top/none" -o Dir::Cache="$top" -o Dir::Cache::archives="$top/debs" \\
  install --download-only --no-install-recommends dash ${packages.join(' ')}
[ -z "\${1-}" ] || (cd debs; apt-get -qq download "$@" 2>/dev/null)
for deb in debs/*.deb; do dpkg-deb --fsys-tarfile "$deb" | tar -x --keep-directory-symlink -C root --exclude=./usr/share/doc; done
ln -sf dash root/usr/bin/sh
[ ! -d root/usr/share/ca-certificates ] || cat root/usr/share/ca-certificates/*/*.crt >root/etc/ssl/certs/ca-certificates.crt
for php in root/usr/bin/php[0-9]*; do [ ! -e "$php" ] || ln -sf "\${php##*/}" root/usr/bin/php; done
${complete}
tar -c -C root . | podman import -q --change 'ENV PATH=/usr/bin' - localhost/${name}:1
cd /; rm -r "$top"`;

export const makeImage = makeImageOf('php', ['php-cli', 'php-pgsql', 'php-mysql', 'php-sqlite3']);
