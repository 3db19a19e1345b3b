#!/bin/sh
# Made by relais: the program "backups" beside it asks MariaDB by this one.
#
#   backup-database sql TEXT          runs statements; prints rows with tabs between the columns
#   backup-database size              bytes of the data
#   backup-database copy FOLDER LOG   writes a copy into the folder, and reads it again; messages go to the file LOG

# Root may have a password; the account of the server's own user has none.
as_server() { setpriv --reuid=mysql --regid=mysql --clear-groups "$@"; }
ask() { as_server mariadb --no-defaults --user=mysql -NBe "$1"; }

# Where the binary log continues after this backup: file, offset, and a digest by which "offsite" knows that file again.
note_position() {
  place=$(sed -n "s/.*binlog position: filename '\([^']*\)', position '\([0-9]*\)'.*/\2 \1/p" "$1" | tail -n 1)
  [ -n "$place" ] && log=$(ask 'SELECT @@log_bin_basename') && file=$log.${place##*.} && [ -f "$file" ] || return
  printf '%s\n' "$file" "${place%% *}" "$(head -c 256 "$file" | tail -c +24 | sha256sum | cut -d ' ' -f 1)"
}

case $1 in
  sql) ask "$2" ;;
  size)
    data=$(ask 'SELECT @@datadir') || exit
    # Redo logs and Galera's cache are not part of a backup.
    du -sb --exclude='ib_logfile*' --exclude='galera.cache' --exclude='gcache.page.*' --exclude='ibtmp*' -- "$data" |
      cut -f 1
    ;;
  copy)
    # It wants a folder of its own, and writes nothing there.
    scratch=$(as_server mktemp -d) || exit
    as_server mariadb-backup --backup --galera-info --user=mysql --stream=xbstream --target-dir="$scratch" 2>"$3" |
      zstd -q -3 >"$2/data.xb.zst"
    rm -rf "$scratch"
    note_position "$3" >"$2/.position" || rm -f "$2/.position"
    tail -n 1 "$3" | grep -q 'completed OK!' && zstd -q -t "$2/data.xb.zst" && find "$2" -exec sync {} +
    ;;
  *) exit 64 ;;
esac
