# Makes what the machines of a database know each other by, in the folder $1: the cluster's own authority,
# and a key with its certificate for each machine.
# The other parameters are NAME=ADDRESS; a machine that has its key already keeps it. All last for 100 years:
# there is no other holder who would have to trust them, and a database whose certificates end stops.
set -e
umask 077
folder=$1
shift
mkdir -p "$folder"
cd "$folder"
days=36500

new_key() {
  openssl genpkey -quiet -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out "$1" 2>/dev/null ||
    openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out "$1" 2>/dev/null
}

# Python 3.13 refuses an authority without keyUsage, and certificates without authorityKeyIdentifier.
if [ ! -s ca.key ] || [ ! -s ca.pem ]; then
  rm -f ./*.pem
  new_key ca.key.new
  openssl req -new -x509 -days $days -key ca.key.new -out ca.pem.new -config /dev/stdin <<END
[req]
distinguished_name = name
x509_extensions = authority
prompt = no
[name]
CN = relais database
[authority]
basicConstraints = critical, CA:true
keyUsage = critical, keyCertSign, cRLSign
subjectKeyIdentifier = hash
END
  sync ca.key.new ca.pem.new
  mv ca.key.new ca.key
  mv ca.pem.new ca.pem
fi

for machine; do
  name=${machine%%=*} address=${machine#*=}
  [ ! -s "$address.pem" ] || continue
  new_key machine.key
  openssl req -new -key machine.key -subj "/CN=$name" -out machine.csr
  cat >machine.ext <<END
basicConstraints = critical, CA:false
keyUsage = critical, digitalSignature
extendedKeyUsage = serverAuth, clientAuth
subjectAltName = IP:$address, IP:127.0.0.1
subjectKeyIdentifier = hash
authorityKeyIdentifier = keyid
END
  openssl x509 -req -days $days -in machine.csr -CA ca.pem -CAkey ca.key \
    -set_serial "0x$(openssl rand -hex 16)" -extfile machine.ext -out machine.crt 2>/dev/null
  # The certificate first: what reads only a key finds it all the same.
  cat machine.crt machine.key >machine.new
  sync machine.new
  mv machine.new "$address.pem"
  rm -f machine.key machine.csr machine.ext machine.crt
done
sync .
