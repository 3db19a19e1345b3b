# What a colleague types on the server of site-library.sh. $1 names the step.
set -e
export DEBIAN_FRONTEND=noninteractive
cd /var/tmp

# A vendor's package, which no source of apt offers. $2 is its line for nginx. Its script counts its runs in the database.
install_catalog() {
  mkdir -p catalog/DEBIAN catalog/etc/nginx/conf.d
  printf 'Package: catalog\nVersion: %s\nArchitecture: all\nMaintainer: IT <it@library.test>\nDescription: books\n' \
    "$1" >catalog/DEBIAN/control
  printf '#!/bin/sh\ncd /; [ -z "$2" ] || runuser -u postgres -- psql -qc "INSERT INTO runs VALUES (%s)" wiki\n' \
    "$1" >catalog/DEBIAN/postinst
  chmod +x catalog/DEBIAN/postinst
  echo "$2" >catalog/etc/nginx/conf.d/catalog.conf
  dpkg-deb --build catalog catalog.deb
  apt-get -qq --allow-downgrades install ./catalog.deb
}

case $1 in
  add)
    runuser -u postgres -- psql -qc 'CREATE TABLE runs (version int)' wiki
    apt-get -qq install tree
    install_catalog 1 ''
    echo '* * * * * touch /var/tmp/cron-ran' | crontab -u www-data -
    printf '[Service]\nType=oneshot\nExecStart=touch /var/tmp/timer-ran\n' >/etc/systemd/system/overdue.service
    printf '[Timer]\nOnCalendar=*:*:0/20\nAccuracySec=1\n[Install]\nWantedBy=timers.target\n' \
      >/etc/systemd/system/overdue.timer
    systemctl enable --now overdue.timer
    useradd --create-home publisher
    printf 'Match User publisher\n  ForceCommand internal-sftp\nMatch User root\n  Banner /etc/issue\n' \
      >>/etc/ssh/sshd_config
    ;;
  update)
    apt-get -qq remove tree
    install_catalog 2 ''
    apt-get -qq download miniflux
    dpkg-deb --raw-extract miniflux_*.deb miniflux
    sed -i 's/^Version: .*/&+library1/' miniflux/DEBIAN/control
    dpkg-deb -Zzstd -z1 --build miniflux miniflux.deb
    dpkg --force-confold --install miniflux.deb
    ;;
  # nginx has not read it yet.
  mistake) install_catalog 3 'deny all;' ;;
  repair) install_catalog 2 '' ;;
  # The vendor's source offers a version whose script breaks the wiki.
  offer)
    mkdir -p offered/catalog/DEBIAN && cd offered
    dpkg-query --status catalog | sed '/^Status:/d; s/^Version: .*/Version: 4/' >catalog/DEBIAN/control
    printf '#!/bin/sh\ncd /; runuser -u postgres -- psql -qc "ALTER TABLE mediawiki.page RENAME TO book" wiki\n' \
      >catalog/DEBIAN/postinst
    chmod +x catalog/DEBIAN/postinst
    dpkg-deb --build catalog catalog.deb
    { dpkg-deb --field catalog.deb; printf 'Filename: ./catalog.deb\nSize: %s\nSHA256: %s\n' \
      "$(stat -c %s catalog.deb)" "$(sha256sum <catalog.deb | cut -c -64)"; } >Packages
    echo 'deb [trusted=yes] file:/var/tmp/offered ./' >/etc/apt/sources.list.d/vendor.list
    ;;
esac >/dev/null
