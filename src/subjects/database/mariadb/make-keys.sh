# Makes the key and the certificate by which the members of a database's group know each other, in the folder $1. They
# last for 100 years: there is no other holder who would have to trust them, and a group whose certificate ends stops.
set -e
umask 077
mkdir -p "$1"
openssl req -x509 -newkey rsa:2048 -nodes -days 36500 -subj "/CN=relais database" \
  -keyout "$1/node.key.new" -out "$1/node.pem.new" 2>/dev/null
sync "$1/node.key.new" "$1/node.pem.new"
mv "$1/node.key.new" "$1/node.key"
mv "$1/node.pem.new" "$1/node.pem"
sync "$1"
