#!/bin/sh
# Makes the image of notes/Containerfile from the packages of this Debian machine, where no registry can be reached.
# As root, with the program on standard input: sh make-image.sh <notes/notes.py
set -eu
top=$(mktemp -d)
trap 'rm -rf "$top"' EXIT
mkdir -p "$top/root/usr/bin" "$top/root/usr/lib" "$top/root/usr/lib64" "$top/root/tmp" "$top/debs/partial"
cat >"$top/root/notes.py"
for folder in bin lib lib64; do ln -s "usr/$folder" "$top/root/$folder"; done
mkdir "$top/root/etc"
echo 'root:x:0:0::/:/bin/dash' >"$top/root/etc/passwd"
: >"$top/none"
apt-get -qq update
DEBIAN_FRONTEND=noninteractive apt-get -qq install --no-install-recommends podman runc >/dev/null
apt-get -qq -o Dir::State::status="$top/none" -o Dir::Cache="$top" -o Dir::Cache::archives="$top/debs" \
  install --download-only --no-install-recommends dash python3 python3-psycopg2 python3-pymysql python3-redis
for deb in "$top"/debs/*.deb; do
  dpkg-deb --fsys-tarfile "$deb" | tar -x --keep-directory-symlink -C "$top/root" --exclude=./usr/share/doc
done
chroot "$top/root" /usr/bin/python3 -c 'import compileall, sysconfig
for name in "stdlib", "purelib": compileall.compile_dir(sysconfig.get_path(name, "deb_system"), quiet=2)'
tar -c -C "$top/root" . |
  podman import --change 'ENTRYPOINT ["/usr/bin/python3", "-u", "/notes.py"]' - localhost/notes:1
