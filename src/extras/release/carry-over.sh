# Carries settings over to the next release: save_settings runs before apt, restore_settings after it.
no_main_cluster=/etc/postgresql-common/createcluster.d/relais-release.conf

save_settings() {
  save_php
  save_environments
  pin_cards
  # systemd of the next release does not read this file.
  ! grep -qsE '^[[:space:]]*[^#;[:space:]]' /etc/sysctl.conf || cp /etc/sysctl.conf /etc/sysctl.d/99-sysctl-kept.conf
  [ "$role" = node ] || return 0
  for engine in $engines; do
    case $engine in
      mariadb) keep_collation; close_mariadb ;;
      # The package would make an empty server next to the one with the data.
      postgresql) mkdir -p "${no_main_cluster%/*}"; echo 'create_main_cluster = false' >"$no_main_cluster" ;;
    esac
  done
}

save_php() {
  mkdir -p "$home/php"
  for sapi in fpm apache2 cli; do own_php_settings "$php" "$sapi" >"$home/php/$sapi"; done
  own_pools "$php" >"$home/php/pools"
  for link in "/etc/apache2/mods-enabled/php$php.load" "/etc/apache2/conf-enabled/php$php-fpm.conf"; do
    [ ! -e "$link" ] || : >"$home/php/${link##*.}"
  done
}

restore_settings() {
  for sapi in fpm apache2 cli; do
    folder=/etc/php/$new_php/$sapi/conf.d
    [ -d "$folder" ] || continue
    [ ! -s "$home/php/$sapi" ] ||
      { echo "; Your settings of PHP $php, kept by relais."; cat "$home/php/$sapi"; } >"$folder/21-from-$php.ini"
    for file in "/etc/php/$php/$sapi"/conf.d/*.ini; do
      [ -L "$file" ] || [ ! -f "$file" ] || cp -p "$file" "$folder/"
    done
  done
  if [ -d "/etc/php/$new_php/fpm/pool.d" ]; then
    while read -r file; do
      copy=/etc/php/$new_php/${file#"/etc/php/$php/"}
      cp -p "$file" "$copy"
      sed -i "s|php$php-fpm\\.|php$new_php-fpm.|g; s|/etc/php/$php/|/etc/php/$new_php/|g" "$copy"
    done <"$home/php/pools"
    # For configurations that name the old socket.
    echo "L /run/php/php$php-fpm.sock - - - - php$new_php-fpm.sock" >"/etc/tmpfiles.d/php$php-socket.conf"
  fi
  [ ! -e "$home/php/load" ] || { a2dismod -q -f "php$php" || :; a2enmod -q "php$new_php"; }
  [ ! -e "$home/php/conf" ] || { a2disconf -q "php$php-fpm" || :; a2enconf -q "php$new_php-fpm"; }
}

# Lists the packages in each virtual environment, for pip install -r.
save_environments() {
  old_environments "$python" | while read -r folder; do
    find "$folder/lib/python$python/site-packages" -maxdepth 1 -name '*.dist-info' -printf '%f\n' 2>/dev/null |
      sed -E '/^(pip|setuptools|wheel)-/d; s/-([^-]*)\.dist-info$/==\1/' | sort \
      >"$home/requirements$(echo "$folder" | tr / -).txt"
  done
}

# Before apt, so that the new initrd has these files. systemd.link(5)
pin_cards() {
  cards | while read -r name address; do
    mkdir -p /etc/systemd/network
    printf '# Made by relais: the card keeps its name.\n[Match]\nPermanentMACAddress=%s\n\n[Link]\nName=%s\n' \
      "$address" "$name" >"/etc/systemd/network/10-relais-$name.link"
  done
}

mariadb_setting() {
  mariadbd --user=mysql --wsrep-on=OFF --help --verbose 2>/dev/null | awk -v name="$1" '$1 == name { print $2; exit }'
}

# With the new defaults, one CREATE TABLE would give other collations on the two nodes, and new tables would not match
# old ones in a join. With snapshot isolation, an UPDATE after a SELECT may fail with error 1020.
keep_collation() {
  characters=$(mariadb_setting character-set-server) collation=$(mariadb_setting collation-server)
  [ -n "$characters" ] && [ -n "$collation" ] || { echo 'MariaDB does not print its settings.' >&2; return 1; }
  cat >"/etc/mysql/mariadb.conf.d/71-as-in-$mariadb.cnf" <<END
# Made by relais: MariaDB $new_mariadb sorts text and isolates transactions as $mariadb did. See docs/updates.md
[mariadb-$new_mariadb]
character_set_collations=
character_set_server=$characters
collation_server=$collation
innodb_snapshot_isolation=OFF
END
}

# A newer release may refuse the data of a server that was killed. Galera notes a position only at a clean end.
close_mariadb() {
  data=$(mariadb_setting datadir)
  grep -qsE '^seqno: +[0-9]' "$data/grastate.dat" || [ ! -e "$data/ibdata1" ] ||
    mariadbd --user=mysql --wsrep-on=OFF --skip-log-bin --skip-networking --bootstrap </dev/null
}
