#!/bin/sh
# Made by relais: what a machine must have, besides the data, before PostgreSQL can serve them there.
#
#   database-needs list SERVER       asks a server, as psql finds it, and prints a line for each thing:
#                                      locale de_DE.UTF-8, library pgcrypto, dictionary german.dict, folder /srv/fast,
#                                      program pgbackrest and path /mnt/archive of archive_command;
#                                      unlogged shop public.sessions: a table that is empty on other machines;
#                                      unguarded shop: a database in which new tables can stay unlogged
#   database-needs packages VERSION  reads these lines, and adds the Debian package that brought it to this machine
#   database-needs missing VERSION   reads these lines, and prints those that this machine does not have
#
# It fails where a question was not answered to its end.
export LC_ALL=C.UTF-8 PGCONNECT_TIMEOUT=3 PGOPTIONS='-c client_min_messages=warning -c statement_timeout=20s'

ask() { psql -XAtq -v ON_ERROR_STOP=1 -d "$1 dbname='$2'" -c "$3"; }

# A database is refused without its locale. A column may have another one.
in_all="SELECT 'locale ' || datcollate FROM pg_database UNION SELECT 'locale ' || datctype FROM pg_database
  UNION SELECT 'folder ' || pg_tablespace_location(oid) FROM pg_tablespace WHERE pg_tablespace_location(oid) <> ''
  UNION SELECT 'library ' || trim(loaded, ' \"') FROM pg_settings, regexp_split_to_table(setting, ',') AS loaded
    WHERE name IN ('shared_preload_libraries', 'session_preload_libraries', 'archive_library')
      AND trim(loaded, ' \"') <> ''"
in_each="SELECT 'locale ' || collcollate FROM pg_collation
    WHERE collprovider = 'c' AND oid IN (SELECT attcollation FROM pg_attribute WHERE attrelid >= 16384)
  UNION SELECT 'library ' || probin FROM pg_proc WHERE probin IS NOT NULL AND oid >= 16384
  UNION SELECT 'dictionary ' || found[2] ||
    CASE found[1] WHEN 'dictfile' THEN CASE tmplname WHEN 'thesaurus' THEN '.ths' ELSE '.dict' END
      WHEN 'afffile' THEN '.affix' WHEN 'stopwords' THEN '.stop' WHEN 'synonyms' THEN '.syn' ELSE '.rules' END
    FROM pg_ts_dict JOIN pg_ts_template ON pg_ts_template.oid = dicttemplate,
      regexp_matches(dictinitoption, '(dictfile|afffile|stopwords|synonyms|rules) *= *''([^'']+)''', 'gi') AS found
    WHERE pg_ts_dict.oid >= 16384
  UNION SELECT format('unlogged %I %I.%I', current_database(), nspname, relname)
    FROM pg_class JOIN pg_namespace ON pg_namespace.oid = relnamespace
    WHERE relpersistence = 'u' AND relkind = 'r'
      AND coalesce(obj_description(pg_class.oid, 'pg_class'), '') NOT LIKE '%relais: local%'
  UNION SELECT format('unguarded %I', current_database())
    WHERE NOT EXISTS (SELECT FROM pg_event_trigger WHERE evtname = 'relais_logged')"

archive="SELECT setting FROM pg_settings
  WHERE name = 'archive_command' AND current_setting('archive_mode') <> 'off' AND setting <> '(disabled)'"

# Each program of a command line, and the paths that it names up to the first %.
parts_of() {
  echo "$1" | tr -d "\"'(){}" | sed 's/[|&;][|&;]*/\n/g' | awk '
    NF {
      print "program " $1
      for (n = 2; n <= NF; n++) if ($n ~ /^\//) { sub(/%.*/, "", $n); sub(/\/$/, "", $n); print "path " $n }
    }'
}

list() {
  ask "$1" postgres "$in_all" || exit
  command=$(ask "$1" postgres "$archive") || exit
  parts_of "$command"
  names=$(ask "$1" postgres "SELECT replace(replace(datname, '\\', '\\\\'), '''', '\\''')
    FROM pg_database WHERE datallowconn AND datname <> 'template0'") || exit
  echo "$names" | while IFS= read -r name; do ask "$1" "$name" "$in_each" || exit; done || exit
}

# $1 kind, $2 name, $3 version: where Debian has it.
path_of() {
  case $1:$2 in
    library:/*) echo "${2%.so}.so" ;;
    library:*) echo "/usr/lib/postgresql/$3/lib/${2#\$libdir/}" | sed 's/\(\.so\)*$/.so/' ;;
    program:*) command -v "$2" ;;
    dictionary:*) echo "/usr/share/postgresql/$3/tsearch_data/$2" ;;
  esac
}

# glibc knows de_DE.UTF-8 as de_DE.utf8, too.
has_locale() {
  case $1 in C | POSIX | C.UTF-8 | C.utf8) return ;; esac
  wanted=$(echo "$1" | sed 's/UTF-8/utf8/I')
  locale -a | grep -qixF -e "$1" -e "$wanted"
}

case $1 in
  list)
    found=$(list "$2") || exit
    echo "$found" | sed 's/^library \$libdir\//library /; s/\.so$//' | sort -u
    ;;
  packages)
    while read -r kind name; do
      path=$(path_of "$kind" "$name" "$2")
      package=
      case $path in
        # Packages of Debian 12 still have some programs in /bin.
        /*)
          package=$(dpkg-query --search "$(readlink -f "$path")" "$path" "${path#/usr}" 2>/dev/null |
            sed -n '1s/:.*//p') ;;
      esac
      # A path that a command only mentions is no need.
      [ "$kind" != path ] || [ -e "$name" ] || continue
      echo "$kind $name${package:+ $package}"
    done
    ;;
  missing)
    while read -r kind name package; do
      case $kind in
        locale) has_locale "$name" && continue ;;
        program) command -v "$name" >/dev/null && continue ;;
        path) [ ! -e "$name" ] || continue ;;
        folder) [ ! -d "$name" ] || [ "$(stat -c %U "$name")" != postgres ] || continue ;;
        library | dictionary)
          [ ! -e "$(path_of "$kind" "$name" "$2")" ] || continue
          # An apply installs the server itself.
          [ "$package" != "postgresql-$2" ] || [ -d "/usr/lib/postgresql/$2/bin" ] || continue
          ;;
        *) continue ;;
      esac
      echo "$kind $name${package:+ $package}"
    done
    ;;
  *) exit 64 ;;
esac
