# Defines `apart COMMAND...`: the scripts of packages get copies of the cluster's databases, and no network.
# It adds to the file $changes what they have changed, each as a kind, a tab and a name: upgrade-node.ts
# Above this text stand $changes; $engines, those of the cluster; and the texts $empty_databases and $on_copies.
# No name of a variable may be in braces: install-packages.sh

# ---- The copies ----
# A program notes its version in a small table. Larger ones come without their rows, so a copy takes seconds.
most_bytes=33554432
save_mariadb() {
  as="setpriv --reuid=mysql --regid=mysql --clear-groups"
  $as mariadb --no-defaults --user=mysql -NBre "SELECT CONCAT('--ignore-table-data=', table_schema, '.', table_name)
    FROM information_schema.tables WHERE data_length > $most_bytes" >"$copy/large" &&
    xargs -d '\n' -a "$copy/large" $as mariadb-dump --no-defaults --user=mysql --single-transaction --routines \
      --events --hex-blob --max-allowed-packet=1G --insert-ignore --system=users --all-databases --ignore-database=mysql
}
save_postgresql() {
  as="setpriv --reuid=postgres --regid=postgres --init-groups"
  $as pg_dumpall --roles-only &&
    $as psql -XAtc "SELECT datname FROM pg_database WHERE NOT datistemplate" >"$copy/names" || return
  while read -r name; do
    PGDATABASE=$name $as psql -XAtc "SELECT '--exclude-table-data=' || oid::regclass FROM pg_class
      WHERE relkind IN ('r', 'm') AND pg_table_size(oid) > $most_bytes" >"$copy/large" &&
      PGDATABASE=$name xargs -d '\n' -a "$copy/large" $as pg_dump --create --no-tablespaces --no-subscriptions || return
  done <"$copy/names"
}
on_copies() {
  [ -n "$engines" ] || { "$@"; return; }
  for engine in $engines; do
    "save_$engine" >"$copy/$engine.sql" || { echo "relais could not copy the databases of $engine."; return 1; }
  done
  copy=$copy engines=$engines unshare --net --mount --propagation slave \
    sh -c "$empty_databases" relais sh -c "$on_copies" relais "$@"
}

# ---- The folders of mirrored volumes, of which this node has a copy ----
list_files() {
  cat /var/lib/relais-volumes/*/folders 2>/dev/null | while read -r folder; do
    find "$folder" -type d -printf 'file\t%p\t%m %U:%G\n' -o -printf 'file\t%p\t%m %U:%G %s %T@\n'
  done
}

apart() {
  copy=$(mktemp -d /var/tmp/database-copies.XXXXXX) || return
  # After a power cut, nobody knows.
  cp "$changes" "$copy/earlier" 2>/dev/null
  printf 'unknown\t\n' >>"$changes" && sync "$changes" "$(dirname "$changes")" || return
  list_files >"$copy/before"
  on_copies "$@"
  code=$?
  list_files >>"$copy/after"
  { cat "$copy/earlier" 2>/dev/null; compare "$copy/before" "$copy/after"; } | sort -u >"$changes.new" &&
    sync "$changes.new" && mv "$changes.new" "$changes" || code=1
  rm -rf "$copy"
  return $code
}
compare() {
  awk -F '\t' 'FILENAME == ARGV[1] { before[$1 FS $2] = $3; next } { after[$1 FS $2] = $3 }
    END {
      for (each in before) if (!(each in after) || before[each] "" != after[each] "") print each
      for (each in after) if (!(each in before)) { sub(/^(mariadb|postgresql)/, "new", each); print each }
    }' "$@"
}
