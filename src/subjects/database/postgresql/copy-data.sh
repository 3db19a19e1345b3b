#!/bin/sh
# Made by relais: Patroni calls it to give this node a full copy of the data, as the user postgres.
# See "Building replicas" in Patroni's documentation. run-patroni sets $RELAIS_POSTGRESQL_BIN.
#
# It differs from Patroni's own call of pg_basebackup in two points:
# - The server gives up a standby after 5 s of silence. A copy to a busy machine is silent for longer.
# - pg_basebackup syncs only at its end. After a power cut, half a copy may look like a whole one.
#   So a mark names the folder until all is on the disk, and `database keep` empties a folder that is marked.
set -eu
mark=${RELAIS_COPY_MARK:-/var/lib/postgresql/relais-copying}
for word; do
  case $word in
    --datadir=*) folder=${word#*=} ;;
    --connstring=*) server=${word#*=} ;;
  esac
done
# The mark must never name a folder that has anything else than this copy.
is_empty() { [ ! -e "$folder" ] || [ -z "$(ls -A -- "$folder")" ]; }
is_empty || { echo "$folder is not empty" >&2; exit 1; }
# Data that came from a snapshot, or were half rewound, are gone: see generation.py and rewind.py.
rm -f -- "${mark%/*}/relais-went-back" "${mark%/*}/relais-rewinding"
exec 9>"$mark"
flock 9
# A copy that fails removes what it has written.
trap '! is_empty || rm -f -- "$mark"' EXIT
printf '%s\n' "$folder" >&9
sync -- "$mark" "${mark%/*}"
# Without a fast checkpoint, the copy begins up to 5 minutes later.
PGOPTIONS='-c wal_sender_timeout=10min' "${RELAIS_POSTGRESQL_BIN:-/usr/bin}/pg_basebackup" \
  --pgdata="$folder" --dbname="$server" --wal-method=stream --checkpoint=fast --no-password
rm -- "$mark"
sync -- "${mark%/*}"
