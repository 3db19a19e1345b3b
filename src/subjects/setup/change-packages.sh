# forward WORD...        does what `apt-get install` does with these words
# back 'NAME...' FILE...  removes these packages, and installs the files
# Above this text stand apartStart, and $install_files.
verb=$1
shift
rm -f "$changes"
[ "$verb" = back ] || $apt install --no-install-recommends --allow-downgrades --download-only "$@" || exit
echo yes >"$marker" && sync "$marker" || exit
if [ "$verb" = back ]; then
  remove='[ -z "$1" ] || dpkg --force-depends --force-remove-reinstreq --remove $1 || exit; shift'
  apart sh -c "$remove; $install_files" relais "$@"
else
  apart $apt install --no-install-recommends --allow-downgrades "$@"
fi && sync -f /etc /var/lib
