#!/bin/sh
# Installs the programs with which pure tests compare relais. Without them, those tests are skipped.
set -eu
bin=$(cd "$(dirname "$0")/../node_modules/.bin" && pwd)
export DEBIAN_FRONTEND=noninteractive
apt_get() { apt-get -qq "$@" || { apt-get -qq update && apt-get -qq "$@"; }; } >/dev/null

set --
for pair in python3:python3 sqlite3:sqlite3 zstd:zstd rsync:rsync ip:iproute2 nft:nftables chromium:chromium; do
  command -v "${pair%:*}" >/dev/null || set -- "$@" "${pair#*:}"
done
for module in psycopg2 hiredis redis; do
  /usr/bin/python3 -c "import $module" 2>/dev/null || set -- "$@" "python3-$module"
done
ls /usr/lib/postgresql/*/bin/initdb >/dev/null 2>&1 || set -- "$@" postgresql
if [ $# -gt 0 ]; then
  echo "Installing $* (apt-get install $*) …"
  apt_get install --no-install-recommends "$@"
fi

# Only unpacked: on Debian 12, its package would start a Prometheus that listens on all addresses.
if ! command -v promtool >/dev/null; then
  echo "Unpacking promtool into $bin …"
  folder=$(mktemp -d)
  trap 'rm -rf "$folder"' EXIT
  chown _apt "$folder"
  cd "$folder"
  if grep -q '^12\.' /etc/debian_version; then apt_get download prometheus; else apt_get download promtool; fi
  dpkg-deb --fsys-tarfile ./*.deb | tar -x ./usr/bin/promtool
  mv usr/bin/promtool "$bin/"
fi
