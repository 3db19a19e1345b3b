# Installs the second kernel on a lab host. Arguments: its folder, the digest of its files, and its Debian packages.
# The standard input is a tar archive of the files.
set -e
folder=$1 digest=$2
shift 2

if [ "$(cat "$folder/digest" 2>/dev/null)" = "$digest" ] && systemctl --quiet is-active lab-kernel; then
  cat >/dev/null
  echo unchanged
  exit
fi

umask 022
tar --extract --touch --directory /
if [ "$(dpkg-query --show --showformat '${db:Status-Status}\n' "$@" 2>/dev/null | grep -cx installed)" != $# ]; then
  export DEBIAN_FRONTEND=noninteractive
  apt-get -qq update
  apt-get -qq -o DPkg::Lock::Timeout=300 install --no-install-recommends "$@"
fi
# By hash, so that the files are the same on each host: relais twin copies /usr/local.
python3 -m compileall -q -f --invalidation-mode unchecked-hash "$folder"

systemctl --quiet enable lab-kernel
systemctl start lab-kernel || {
  journalctl --unit lab-kernel --lines 20 --output cat >&2
  exit 1
}
echo "$digest" >"$folder/digest"
# The host may lose its power at any moment.
sync --file-system /
