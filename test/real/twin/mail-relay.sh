# A relay on port 587 that accepts mail only after a login, and writes it to /var/tmp/relayed.
set -e
cat >/usr/local/bin/relay <<'END'
say() { printf '%s\r\n' "$@"; }
login=$(printf '\0town\0secret' | base64) sender='530 log in first'
say '220 relay.test ESMTP'
while read -r line; do
  case ${line%?} in
    EHLO*) say 250-relay.test '250 AUTH PLAIN' ;;
    "AUTH PLAIN $login") sender='250 ok' && say '235 ok' ;;
    MAIL* | RCPT*) say "$sender" ;;
    DATA) say '354 go on' && sed -u '/^\.\r$/q' >>/var/tmp/relayed && say '250 ok' ;;
    QUIT) say '221 bye' && exit ;;
    *) say '535 no' ;;
  esac
done
END
cd /etc/systemd/system
printf '%s\n' '[Socket]' ListenStream=587 Accept=yes '[Install]' WantedBy=sockets.target >relay.socket
printf '%s\n' '[Service]' 'ExecStart=/bin/sh /usr/local/bin/relay' StandardInput=socket >relay@.service
systemctl --quiet enable --now relay.socket
