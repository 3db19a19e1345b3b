# Made by relais twin: gives the mail servers the certificate that relais renews for the sites.
# certbot can't renew it for them, since relais answers its authority.
# $1 is relais's file with certificate and key, $2 and $3 are the files that the mail servers read.
work=$(mktemp -d) || exit
trap 'rm -rf "$work"' EXIT
umask 077
names() { openssl x509 -in "$1" -noout -ext subjectAltName | tr -d ' ' | tr , '\n' | grep '^DNS:' | sort; }
hash_of() { openssl x509 -in "$1" -noout "-$2_hash"; }
openssl x509 -in "$1" -noout && openssl pkey -in "$1" -out "$work/key" || exit
# Until relais has one of the authority.
[ "$(hash_of "$1" issuer)" != "$(hash_of "$1" subject)" ] || exit 0
sed -n '/BEGIN CERTIFICATE/,/END CERTIFICATE/p' "$1" >"$work/certificate"
! cmp -s "$work/certificate" "$2" || exit 0
names "$1" >"$work/new"
missing=$(names "$2" | comm -23 - "$work/new" | sed 's/^DNS://' | tr '\n' ' ')
[ -z "$missing" ] || {
  echo "The new certificate lacks ${missing% }, so mail keeps its own. \
Add the name as an alias of a site in relais.yaml." >&2
  exit 1
}
# certbot has links there.
cat "$work/key" >"$3" && cat "$work/certificate" >"$2" || exit
for unit in postfix.service dovecot.service exim4.service; do
  ! systemctl is-active --quiet "$unit" || systemctl reload-or-restart "$unit"
done
