/** An image with PHP, `localhost/php:1`, for stacks on hosts. */

/** Makes the image from Debian's packages, so that no registry has it. Its arguments name further ones, which need no others. */
export const makeImage = `set -e
top=$(mktemp -d); cd "$top"; mkdir -p root/usr/bin root/usr/lib root/usr/lib64 root/etc debs/partial; mkdir -m 1777 root/tmp; : >none
for folder in bin lib lib64; do ln -s "usr/$folder" "root/$folder"; done
apt-get -qq update
DEBIAN_FRONTEND=noninteractive apt-get -qq install --no-install-recommends podman runc >/dev/null
apt-get -qq -o Dir::State::status="$top/none" -o Dir::Cache="$top" -o Dir::Cache::archives="$top/debs" \\
  install --download-only --no-install-recommends dash php-cli php-pgsql php-mysql php-sqlite3
[ -z "\${1-}" ] || (cd debs; apt-get -qq download "$@" 2>/dev/null)
for deb in debs/*.deb; do dpkg-deb --fsys-tarfile "$deb" | tar -x --keep-directory-symlink -C root --exclude=./usr/share/doc; done
ln -sf dash root/usr/bin/sh; ln -sf "$(basename root/usr/bin/php[0-9]*)" root/usr/bin/php
tar -c -C root . | podman import -q --change 'ENV PATH=/usr/bin' - localhost/php:1
cd /; rm -r "$top"`;
