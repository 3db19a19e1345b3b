# Prints what a site that runs on this node would lose by a default. Changes nothing.
# Parameters: `site NAME`, `replaces NAME FILE`, and `skip PATTERN` for folders that need no look.
export LC_ALL=C
cd / || exit
settings=$(tr -d ' \n' 2>/dev/null </etc/relais/site-users.json)
changes=
skipped=
# Apache runs PHP in each folder of the admin's own virtual hosts.
php='fastcgi|fcgi|DocumentRoot "?/([^s]|s[^r]|srv/[^r])'

# ---- Sites ----
for word; do
  # shellcheck disable=SC2086 # its words
  { set -f; set -- $word; set +f; }
  case $1 in
    skip) skipped="$skipped -o -path $2"; continue ;;
    site) grep -qsiE "$php" /etc/*/sites-available/"relais-$2.conf" || continue ;;
    replaces) [ -s "${word#"replaces $2 "}" ] || continue ;;
  esac
  echo "runs $2"
  case $settings in *"\"name\":\"$2\""*) ;; *) echo "shares $2"; changes=yes ;; esac
done
for server in apache2 nginx; do
  if [ "$(find /etc/$server/sites-available -name 'relais-*' ! -name '*~*' 2>/dev/null | wc -l)" -gt 1 ] &&
    [ ! -e "/etc/$server/sites-available/relais--unknown~names.conf" ]; then echo "answers-all $server"; fi
done
[ ! -e /etc/relais/valkey.json ] || echo valkey
sed -n 's/^# The Valkey of the nodes is closed for: /closed /p' /etc/relais/ports/node.nft 2>/dev/null

# ---- What www-data has ----
if [ -n "$changes" ]; then
  as_shared() { timeout 20 setpriv --reuid=www-data --regid=www-data --clear-groups "$@" 2>&1; }
  if [ -d /var/lib/mysql/mysql ]; then
    answer=$(as_shared mariadb --no-defaults --user=www-data -NBe 'SHOW DATABASES')
    case $? in
      0) echo "$answer" | grep -vx information_schema | sed 's/^/database /' ;;
      *) case $answer in *'Access denied'*) ;; *) echo 'silent MariaDB' ;; esac ;;
    esac
  fi
  if ls -d /var/lib/postgresql/*/*/base >/dev/null 2>&1; then
    answer=$(as_shared psql -XAtd postgres -c "SELECT datname FROM pg_database WHERE NOT datistemplate
      AND has_database_privilege(oid, 'CONNECT') AND (datname <> 'postgres' OR pg_has_role(datdba, 'USAGE'))")
    case $? in
      0) echo "$answer" | sed '/./s/^/database /' ;;
      *) case $answer in *'does not exist'* | *'authentication failed'*) ;; *) echo 'silent PostgreSQL' ;; esac ;;
    esac
  fi
  ls /etc/apache2/mods-enabled/php*.load >/dev/null 2>&1 && echo module
  grep -lsE '^[^#]' /var/spool/cron/crontabs/www-data | sed 's/^/command /'
  grep -lsE '^([^#].*[[:space:]]www-data[[:space:]]|User=www-data)' /etc/crontab /etc/cron.d/* \
    /etc/systemd/system/*.service | grep -vE '/(relais-|worker-|site-php-)' | sed 's/^/command /'
  set -f
  # shellcheck disable=SC2086 # its words
  find /etc /home /opt /srv /usr/local /var/cache /var/lib /var/log /var/www -maxdepth 5 \
    \( -false $skipped \) -prune -o \
    ! -type l \( -user www-data -o -group www-data \( -perm -020 -o ! -perm -004 \) \) -print -prune 2>/dev/null |
    head -n 20 | sed 's/^/file /'
fi
echo end
