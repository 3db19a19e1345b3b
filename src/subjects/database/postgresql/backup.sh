#!/bin/sh
# Made by relais: the program "backups" beside it asks PostgreSQL by this one.
#
#   backup-database sql TEXT          runs statements, on the node that accepts writes unless they only read;
#                                     prints rows with tabs between the columns
#   backup-database size              bytes of the data
#   backup-database copy FOLDER LOG   writes a copy into the folder, and reads it again; messages go to the file LOG
export PGSERVICEFILE=/etc/relais/database/pg_service.conf PGOPTIONS='-c client_min_messages=warning'
here='host=/run/postgresql user=postgres dbname=postgres'
case $1 in
  sql)
    case $2 in SELECT*) server=$here ;; *) server=service=relais ;; esac
    exec psql -XAtq -F "$(printf '\t')" -v ON_ERROR_STOP=1 -c "$2" "$server"
    ;;
  size)
    data=$(psql -XAtqc 'SHOW data_directory' "$here") || exit
    # The write-ahead log is kept for the other node; a backup has the little that was written meanwhile.
    du -sbD --exclude=pg_wal --exclude=pgsql_tmp -- "$data" "$data"/pg_tblspc/* 2>/dev/null |
      awk '{ all += $1 } END { printf "%d\n", all }'
    ;;
  copy)
    exec 2>"$3" >&2
    set -e
    # From this node itself, also where it only follows the other one.
    # The server gives up a standby after 5 s of silence. A backup on a busy machine is silent for longer.
    PGOPTIONS='-c wal_sender_timeout=10min'
    pg_basebackup --dbname='host=/run/postgresql user=relais_replication' --no-password \
      --pgdata="$2" --format=tar --compress=client-zstd:3 --wal-method=stream --checkpoint=fast
    zstd -q --rm "$2/pg_wal.tar"
    zstd -q -t "$2"/*.zst
    sync "$2"/* "$2"
    ;;
  *) exit 64 ;;
esac
