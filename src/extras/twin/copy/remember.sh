# Before the first copy: what this machine was like, so that somebody can bring that back.
# relais leave does not delete it.
folder=/var/lib/before-copy
[ -e "$folder/complete" ] && exit 0
[ ! -e /etc/corosync/authkey ] || { echo "this machine is a member of a cluster already" >&2; exit 3; }
umask 077
mkdir -p "$folder" /var/lib/relais && tar --create --gzip --directory=/ --file="$folder/etc.tar.gz" etc &&
  dpkg-query -W -f '${Package} ${db:Status-Status}\n' | sed -n 's/ installed$//p' >"$folder/packages" &&
  sync -f "$folder" && : >"$folder/complete" && sync "$folder"
