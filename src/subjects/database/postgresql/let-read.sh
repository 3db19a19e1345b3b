# Lets the database's own user read the certificates in the folder $1, and its key $3; $2 is that user's group.
# Nobody else may.
set -e
# The folders above may be root's alone.
above=${1%/*}
chmod a+x "$above" "${above%/*}"
chgrp "$2" "$1" "$1/ca.pem" "$1/$3.pem"
chmod 750 "$1"
chmod 640 "$1/ca.pem" "$1/$3.pem"
