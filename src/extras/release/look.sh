# Prints what matters for the next release, one fact in each line. Changes only apt's lists.
# $1: the old version of PHP. $2: that of Python.
php=$1 python=$2
apt-get -qq --error-on=any update || exit

# ---- apt ----
for file in /etc/apt/sources.list /etc/apt/sources.list.d/*.list /etc/apt/sources.list.d/*.sources; do
  [ ! -f "$file" ] || echo "source $(base64 -w 0 "$file") $file"
done
# shellcheck disable=SC2016 # the syntax of apt
apt-get indextargets --format '$(REPO_URI) $(ORIGIN)' | sed -nE 's/ Debian( Backports)?$//p' | sort -u |
  sed 's/^/debian /'
# shellcheck disable=SC2016 # the syntax of dpkg-query
dpkg-query --show --showformat '${db:Status-Status} ${Package}\n' | grep '^installed '
apt-mark showmanual | sed 's/^/manual /'
apt-mark showhold | sed 's/^/hold /'
apt list '?narrow(?installed, ?origin(.), ?not(?origin(^Debian)))' 2>/dev/null | sed -n 's|^\([^/ ]*\)/.*|foreign \1|p'
grep -sil '^Pin:' /etc/apt/preferences /etc/apt/preferences.d/* | grep -E '/[^./]*(\.pref)?$' | sed 's/^/pin /'
apt-config dump --format '%v%n' APT::Default-Release | grep -q . &&
  grep -rsl Default-Release /etc/apt/apt.conf /etc/apt/apt.conf.d | sed 's/^/pin /'
[ -z "$(dpkg --audit)" ] || echo unfinished
echo "architecture $(dpkg --print-architecture)"

# ---- Disks and the boot ----
for folder in /usr /var/cache/apt/archives /boot; do
  [ ! -d "$folder" ] ||
    echo "free $folder $(df --output=avail --block-size=1M "$folder" | tail -n 1 | tr -d ' ') $(stat -c %d "$folder")"
done
if command -v debconf-show >/dev/null && [ ! -d /sys/firmware/efi ]; then
  debconf-show grub-pc 2>/dev/null | sed -n 's|^. grub-pc/install_devices: ||p' | tr -s ', ' '\n' |
    while read -r disk; do [ -z "$disk" ] || [ -e "$disk" ] || echo "lost-boot-disk $disk"; done
fi
! grep -qsE '^[[:space:]]*[^#[:space:]]' /etc/crypttab || echo encrypted
# Debian 13 has other defaults for plain dm-crypt: release notes, 5.1.11. A random key belongs to swap or /tmp.
[ ! -f /etc/crypttab ] || awk '$1 !~ /^#/ && $3 !~ /^\/dev\/u?random$/ && ("," $4 ",") ~ /,plain,/ &&
  ($4 !~ /(^|,)cipher=/ || $4 !~ /(^|,)hash=/ || $4 !~ /(^|,)size=/) { print "plain-disk", $1 }' /etc/crypttab
! grep -qsE '^[[:space:]]*[^#;[:space:]]' /etc/sysctl.conf || echo sysctl
for keys in /root/.ssh/authorized_keys /home/*/.ssh/authorized_keys; do
  ! grep -qs 'ssh-dss ' "$keys" || grep -qE 'ssh-(rsa|ed25519)|ecdsa-' "$keys" || echo "dsa $keys"
done
cards | sed 's/^/card /'

# ---- Programs ----
for sapi in fpm apache2 cli; do
  own_php_settings "$php" "$sapi" | sed "s|^|php $sapi |"
done
own_pools "$php" | sed 's/^/pool /'
old_environments "$python" | sed 's/^/environment /'
used_environments "$python" | sed 's/^/used-environment /'
grep -rsIlE "bin/(php(-fpm|-cgi)?$php|python$python)|php$php-fpm\\.service" /etc/systemd/system /etc/cron* \
  /var/spool/cron/crontabs | sed 's/^/names-version /'
echo end
