# Gives the Syncthing of the user $1 a new key. The running one keeps the old key until it is restarted.
# All is done as that user, because a link in the user's folder could lead to any file.
cd / || exit
# shellcheck disable=SC2016
exec runuser -u "$1" -- env HOME="$2" STNOUPGRADE=1 STNODEFAULTFOLDER=1 sh -ec '
cd "$HOME"
rm -rf next-key
syncthing generate --home="$HOME/next-key" >/dev/null
sync next-key/cert.pem next-key/key.pem
trap "" HUP INT TERM
mv -f next-key/cert.pem next-key/key.pem .
sync .
rm -r next-key'
