# Sets up a program of Debian on one node: its tables, its settings and its first account. The other nodes get them as
# copies. It replaces nothing but what an unfinished run has left.
# $1 its name, $2 its folder, $3 the name of its site, $4 `mariadb` or nothing, $5 the file with the first password or
# nothing, $6 statements for MariaDB's administrator, $7 its own program for sh.
# That program runs in the folder, as its owner. It has $SITE, $USER, $PASSWORD, and the functions of $tools.
set -eu
name=$1 folder=$2 site=$3 database=$4 password_file=$5 grants=$6 own=$7
owner=www-data
! grep -qsxF "$folder" /var/lib/relais/site-users/folders || owner=$(stat -c %U "$folder")

# shellcheck disable=SC2016
tools='set -eu
sql() { mariadb --no-defaults --user="$(id -un)" --default-character-set=utf8mb4 -NB "$NAME" "$@"; }
random_text() { LC_ALL=C tr -dc A-Za-z0-9 </dev/urandom | head -c "$1"; }
password_hash() { php -r "echo password_hash(getenv(\"PASSWORD\"), PASSWORD_BCRYPT);"; }
'
refuse() { echo "$*" >&2; exit 1; }
as_owner() { setpriv --reuid="$owner" --regid="$owner" --init-groups "$@" </dev/null; }
# Reads its statements from standard input. MariaDB's root may have a password.
as_administrator() {
  if setpriv --reuid=mysql --regid=mysql --clear-groups mariadb --no-defaults --user=mysql -e '' 2>/dev/null
  then setpriv --reuid=mysql --regid=mysql --clear-groups mariadb --no-defaults --user=mysql -NB
  else mariadb --no-defaults -NB
  fi
}

# An earlier run may still be at work, if its apply was cut off.
exec 9>"${run_set_up}-$name.lock"
flock 9
cd "$folder"
[ ! -e .relais-set-up ] || exit 0

# Look for data of somebody else, before anything is written.
found=$(find . -mindepth 1 -maxdepth 1 ! -name '.st*' ! -name lost+found)
[ -z "$found" ] || [ -e .relais-unfinished ] ||
  refuse "$folder has files already, so $name was not set up. If they are the program's own, type here:" \
    "runuser -u $owner -- touch $folder/.relais-set-up"
if [ -n "$database" ]; then
  tables=$(echo "SELECT table_name FROM information_schema.tables WHERE table_schema = '$name'" | as_administrator)
  [ -z "$tables" ] || echo "$tables" | grep -qx relais_unfinished ||
    refuse "The database $name has tables already, but $folder has no settings for them, so nothing was changed." \
      "Restore that folder, or save the database and delete it:" \
      "mariadb-dump $name >/root/$name.sql && mariadb -e 'DROP DATABASE $name'"
fi

# Begin. The two marks show a later run that nobody has used this folder and this database.
as_owner touch .relais-unfinished
[ -z "$database" ] || as_administrator <<SQL
DROP DATABASE IF EXISTS $name;
CREATE DATABASE $name CHARACTER SET utf8mb4;
CREATE TABLE $name.relais_unfinished (id INT PRIMARY KEY);
CREATE USER IF NOT EXISTS '$owner'@'localhost' IDENTIFIED VIA unix_socket;
GRANT ALL ON $name.* TO '$owner'@'localhost';
SQL

# The program's own part. PHP alone accepts uploads of 2 MB, and Zabbix asks for these times.
PASSWORD=
[ -z "$password_file" ] || PASSWORD=$(cat "$password_file")
export USER="$owner" NAME="$name" SITE="$site" PASSWORD
as_owner chmod 750 .
as_owner sh -c 'printf "%s\n" "$@" >php.ini' relais 'upload_max_filesize = 64M' 'post_max_size = 64M' \
  'memory_limit = 512M' 'max_execution_time = 300' 'max_input_time = 300'
as_owner sh -c "$tools$own" >&2

if [ -n "$database" ]; then
  # Galera keeps only InnoDB tables with a primary key the same on all nodes.
  changes=$(as_administrator <<SQL
SELECT CONCAT('ALTER TABLE $name.', table_name, ' ENGINE=InnoDB;') FROM information_schema.tables
  WHERE table_schema = '$name' AND table_type = 'BASE TABLE' AND engine <> 'InnoDB';
SELECT CONCAT('ALTER TABLE $name.', table_name,
    ' ADD COLUMN relais_row BIGINT UNSIGNED NOT NULL AUTO_INCREMENT INVISIBLE PRIMARY KEY;')
  FROM information_schema.columns WHERE table_schema = '$name'
  GROUP BY table_name HAVING SUM(column_key = 'PRI' OR extra LIKE '%auto_increment%') = 0;
SQL
  )
  case $grants in *@PASSWORD@*) grants=${grants%%@PASSWORD@*}$PASSWORD${grants#*@PASSWORD@} ;; esac
  case $grants in *@OWNER@*) grants=${grants%%@OWNER@*}$owner${grants#*@OWNER@} ;; esac
  # This mark goes first: a database in use must never have it.
  as_administrator <<SQL
$changes
${grants:+$grants;}
DROP TABLE $name.relais_unfinished;
SQL
fi
sync -f .
as_owner mv .relais-unfinished .relais-set-up
sync .
