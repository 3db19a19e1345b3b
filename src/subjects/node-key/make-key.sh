# Makes the key and the certificate by which the nodes of a cluster know each other, in the folder $1.
# They last for 100 years: nobody else has to trust them, and copies whose certificate ends stop.
set -e
umask 077
mkdir -p "$1"
cd "$1"
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 36500 -subj "/CN=relais nodes" \
  -addext "keyUsage=critical,digitalSignature,keyCertSign" -keyout node.key.new -out node.pem.new 2>/dev/null
rm -f purpose
sync node.key.new node.pem.new
mv node.key.new node.key
mv node.pem.new node.pem
echo nodes >purpose
sync purpose .
