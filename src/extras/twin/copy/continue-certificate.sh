# Gives relais the certificate that the sites have, so that visitors see no other one.
# $1 and $2 are certificate and key, $3 is relais's file for both.
# $4 is "rests" if certbot has nothing else to renew.
# $5 is the program mail-certificate.sh where mail has the same certificate, or ''.
[ -s "$1" ] && [ -s "$2" ] || exit 0
if [ "$4" = rests ]; then
  # Debian's package, and the snap.
  for unit in certbot.service snap.certbot.renew.service; do
    mkdir -p "/etc/systemd/system/$unit.d" && cat >"/etc/systemd/system/$unit.d/relais.conf" <<END || exit
# Made by relais twin: as long as this machine is in a cluster, relais renews the certificate.
[Unit]
ConditionPathExists=!/var/lib/pacemaker/cib/cib.xml
END
  done
  systemctl daemon-reload || exit
fi
if [ -n "$5" ]; then
  program=/usr/local/lib/relais/mail-certificate unit=/etc/systemd/system/relais-mail-certificate
  mkdir -p "${program%/*}" && printf '%s\n' "$5" >$program &&
    cat >$unit.path <<END && cat >$unit.service <<END_OF_SERVICE || exit
# Made by relais twin.
[Unit]
Description=Notices a new certificate of the sites

[Path]
PathChanged=$3

[Install]
WantedBy=multi-user.target
END
# Made by relais twin.
[Unit]
Description=Gives mail the certificate that relais renews

[Service]
Type=oneshot
ExecStart=/bin/sh $program $3 $1 $2
END_OF_SERVICE
  systemctl daemon-reload && systemctl --quiet enable --now relais-mail-certificate.path || exit
fi
# relais renews it from here on.
[ ! -s "$3" ] || exit 0
umask 022
mkdir -p "${3%/*}" || exit
umask 077
cat "$1" "$2" >"$3.relais-new" && chmod 0400 "$3.relais-new" && sync "$3.relais-new" &&
  mv -f -- "$3.relais-new" "$3" && sync "${3%/*}"
