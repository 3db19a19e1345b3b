# Functions that find what the next release would leave behind: settings of an admin, and packages.

# Prints the settings of the ini files $2… that the package's own file $1 does not have.
changed_lines() {
  [ -f "$1" ] || set -- /dev/null "$2"
  [ ! -f "$2" ] || awk '
    { sub(/^[ \t]+/, ""); sub(/[ \t\r]+$/, ""); sub(/[ \t]*=[ \t]*/, "=") }
    !/^[A-Za-z_][^=]*=/ { next }
    FILENAME == ARGV[1] { stock[$0]; next }
    !($0 in stock)' "$1" "$2"
}

# $1: a version of PHP. $2: fpm, apache2 or cli. Files in conf.d that are no links are copied as they are.
own_php_settings() {
  stock=/usr/lib/php/$1/php.ini-production
  [ "$2" != cli ] || stock=$stock.cli
  [ -f "$stock" ] && [ -d "/etc/php/$1/$2" ] || return 0
  changed_lines "$stock" "/etc/php/$1/$2/php.ini"
  for link in "/etc/php/$1/$2"/conf.d/*.ini; do
    [ -L "$link" ] || continue
    name=$(basename "$(readlink -f "$link")")
    for stock in /usr/share/php"$1"-*/*/"$name" /dev/null; do [ ! -e "$stock" ] || break; done
    changed_lines "$stock" "$link" | sed -E '/^(zend_)?extension=/d'
  done
  return 0
}

# Prints the files of php-fpm $1 that are not as its package installed them.
own_pools() {
  # shellcheck disable=SC2016 # the syntax of dpkg-query
  stock=$(dpkg-query --show --showformat '${Conffiles}\n' "php$1-fpm" 2>/dev/null) || return 0
  for file in "/etc/php/$1/fpm/php-fpm.conf" "/etc/php/$1"/fpm/pool.d/*.conf; do
    # relais writes it again when the new version starts.
    [ "${file##*/}" != zz-relais.conf ] || continue
    [ ! -f "$file" ] || echo "$stock" | grep -qF " $file $(md5sum <"$file" | cut -d ' ' -f 1)" || echo "$file"
  done
}

# Prints the virtual environments of Python $1.
old_environments() {
  find /srv /opt /home /root /var/www /usr/local -maxdepth 5 -name pyvenv.cfg 2>/dev/null | while read -r file; do
    ! grep -qE "^version(_info)? *= *$1\\b" "$file" || ! grep -qE '^home *= */(usr/)?bin/?$' "$file" || dirname "$file"
  done
}

# Those of them that a unit, a job or cron names.
used_environments() {
  old_environments "$1" | while read -r folder; do
    ! grep -rqsIF "$folder/" /etc/systemd/system /etc/relais /etc/cron* /var/spool/cron/crontabs || echo "$folder"
  done
}

# Prints name and hardware address of each network card that udev has named by its default rules. A newer kernel or
# udev may choose another name, and the machine would boot without a network. systemd.net-naming-scheme(7)
cards() {
  for card in "${SYSFS:-/sys}"/class/net/en*; do
    # 4: renamed by a program. 1: a random address, which is another one after each boot.
    [ -e "$card/device" ] && [ "$(cat "$card/name_assign_type")" = 4 ] && [ "$(cat "$card/addr_assign_type")" != 1 ] ||
      continue
    udevadm info --query=property "$card" | grep -q '^ID_NET_LINK_FILE=.*/lib/systemd/network/' || continue
    # A card in a bond has that of the bond.
    address=$(ip -oneline link show dev "${card##*/}" | sed -n 's/.* permaddr \([0-9a-f:]*\).*/\1/p')
    echo "${card##*/} ${address:-$(cat "$card/address")}"
  done
}

# Reads what apt-get prints before its work, and prints "new NAME" or "removed NAME" for each package.
changed_packages() {
  awk '
    !/^ / { word = /will be REMOVED:$/ ? "removed" : /(NEW packages will be installed|be upgraded):$/ ? "new" : "" }
    /^ / && word { for (n = 1; n <= NF; n++) { sub(/[:*].*/, "", $n); print word, $n } }'
}
