# Notes on a node that the cluster ends, and which machine is kept ($1): a run that was cut off goes on from there.
# Nobody is to be told that nodes leave.
mkdir -p /var/lib/relais && echo "$1" >/var/lib/relais/leaving || exit
systemctl stop 'relais-notify*' 2>/dev/null
rm -f /usr/local/lib/relais/notify
