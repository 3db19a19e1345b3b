# Ends the backups of a single server. $1: the folder of their settings.
# The store keeps what it has, and so does /var/backups/relais. The name by which the store knows this server stays.
for unit in relais-offsite.service relais-offsite-test.service relais-offsite-wal.service \
  /etc/systemd/system/relais-backup*.timer /etc/systemd/system/relais-backup*.service; do
  unit=${unit##*/}
  systemctl --quiet disable --now "$unit" 2>/dev/null
  rm -f "/etc/systemd/system/$unit"
done
systemctl daemon-reload
cd /usr/local/lib/relais &&
  rm -rf offsite offsite-sqlite backups backups-* backup-database backup-database-* save-docker python
rm -rf "$1" /etc/relais/backups /etc/relais/backups.json /etc/relais/backups-* /etc/relais/database/pg_service.conf \
  /etc/mysql/mariadb.conf.d/69-relais-log.cnf \
  /var/lib/relais-offsite /var/lib/relais-offsite-sqlite /var/lib/relais-wal /var/cache/relais-offsite \
  /var/lib/relais-docker /var/lib/relais-docker-work /var/lib/relais/docker.json /var/lib/relais/origin
# PostgreSQL reads these files again at its next reload.
for folder in /etc/postgresql/*/*; do
  [ ! -d "$folder" ] || sed -i '/# relais$/d; /^relais-local /d' "$folder/pg_hba.conf" "$folder/pg_ident.conf"
done
sync -f /etc
