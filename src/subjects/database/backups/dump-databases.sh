#!/bin/sh
# Writes all databases of this server into one file: site-backup.timer starts it every night.
# The file of the same name in /etc/site has its settings.
# To restore all: zstdcat FILE | mariadb --max-allowed-packet=1G, or: zstdcat FILE | runuser -u postgres psql
engine=mariadb keep=14 folder=/var/backups/site
while read -r name value; do
  case $name in engine) engine=$value ;; keep) keep=$value ;; folder) folder=$value ;; esac
done <"/etc/site/${0##*/}" || exit
dump() {
  case $engine in
    mariadb)
      mariadb-dump --all-databases --single-transaction --routines \
        --events --hex-blob --dump-history --max-allowed-packet=1G ;;
    postgresql) (cd / && runuser -u postgres -- pg_dumpall) ;;
  esac
}
has_room() { [ "$(df --output=avail --block-size=1M . | tail -n 1)" -gt 1024 ]; }

umask 077
mkdir -p "$folder" && cd "$folder" || exit
# A full disk stops the database: 1 GB stays free, and nothing is left of a dump that failed.
trap 'rm -f .new.sql.zst .failed' EXIT
trap 'exit 1' HUP INT TERM
rm -f .new.sql.zst .failed
has_room || { echo "$folder has less than 1 GB left: no backup" >&2; exit 1; }
{ dump || : >.failed; } | zstd -q -3 -o .new.sql.zst &
writer=$!
while kill -0 $writer 2>/dev/null; do
  has_room || { kill $writer; wait; echo "$folder had less than 1 GB left: the backup was ended" >&2; exit 1; }
  sleep 0.5
done
wait $writer && [ ! -e .failed ] && zstd -q -t .new.sql.zst && sync .new.sql.zst || exit 1
mv .new.sql.zst "databases-$(date +%Y-%m-%d-%H%M).sql.zst" && sync . || exit 1
# There is one a night: as many as the days of "keep" stay however old they are, since the clock may be wrong.
find . -maxdepth 1 -name 'databases-*.sql.zst' | sort | head -n "-$keep" | while read -r old; do
  find "$old" -mtime "+$keep" -delete
done
