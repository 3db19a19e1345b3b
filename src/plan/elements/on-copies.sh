# Fills the servers of empty-databases.sh from the dumps in the folder $copy, and runs a command.
# Adds a line with a checksum for each database to $copy/before and $copy/after. $engines names the servers.
# No name of a variable may be in braces: install-packages.sh
as_mysql="setpriv --reuid=mysql --regid=mysql --clear-groups"
as_postgres="setpriv --reuid=postgres --regid=postgres --init-groups"

# Accounts and a database that every server has are errors here. Any other error makes the scripts fail, or write.
load_mariadb() {
  mariadb --no-defaults -e 'SET GLOBAL max_allowed_packet = 1073741824' &&
    $as_mysql mariadb --no-defaults --user=mysql --max-allowed-packet=1G --force
}
load_postgresql() { $as_postgres psql -Xq; }

# Two dumps that have failed are equal, too.
try() { "$@" || : >"$copy/failed"; }

sum_mariadb() {
  dump="try $as_mysql mariadb-dump --no-defaults --user=mysql --skip-comments --max-allowed-packet=1G"
  printf 'accounts\tmariadb\t%s\n' "$($dump --system=users | sort | md5sum)"
  try $as_mysql mariadb --no-defaults --user=mysql -NBre 'SHOW DATABASES' |
    grep -vxE 'mysql|sys|(information|performance)_schema' | while read -r name; do
      printf 'mariadb\t%s\t%s\n' "$name" "$($dump --routines --events --databases "$name" | md5sum)"
    done
}
# An update that changes nothing still moves its row. Each dump has a random key.
sum_lines() { grep -vE '^\\(un)?restrict ' | LC_ALL=C sort | md5sum; }
sum_postgresql() {
  printf 'accounts\tpostgresql\t%s\n' "$(try $as_postgres pg_dumpall --roles-only --no-role-passwords | sum_lines)"
  try $as_postgres psql -XAtc 'SELECT datname FROM pg_database WHERE NOT datistemplate' | while read -r name; do
    printf 'postgresql\t%s\t%s\n' "$name" "$(try env PGDATABASE="$name" $as_postgres pg_dump | sum_lines)"
  done
}

for engine in $engines; do
  "load_$engine" <"$copy/$engine.sql" >/dev/null 2>&1
  "sum_$engine" >>"$copy/before"
done
"$@"
code=$?
for engine in $engines; do "sum_$engine"; done >>"$copy/after"
[ ! -e "$copy/failed" ] || printf 'unknown\t\n' >>"$copy/after"
exit $code
