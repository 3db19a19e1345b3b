# Offers two updates that change data to the server of site-office.sh: a Redmine that renames a column, and a package
# whose script adds a table to the bookings in SQLite.
set -e
mkdir -p /var/tmp/updates && cd /var/tmp/updates
build() { dpkg-deb -Zzstd -z1 --build "$1" "$1.deb" >/dev/null && rm -r "$1"; }

for version in 1 2; do
  mkdir -p rooms/DEBIAN
  printf 'Package: rooms-tables\nVersion: %s\nArchitecture: all\nMaintainer: IT <it@corp.test>\nDescription: tables\n' \
    "$version" >rooms/DEBIAN/control
  printf '#!/bin/sh\n[ %s = 1 ] || runuser -u rooms -- sqlite3 -cmd ".timeout 9000" /var/lib/rooms/rooms.db "%s"\n' \
    "$version" 'CREATE TABLE floors (name TEXT)' >rooms/DEBIAN/postinst
  chmod +x rooms/DEBIAN/postinst
  build rooms
  [ "$version" = 2 ] || dpkg --install rooms.deb >/dev/null
done

apt-get -qq download redmine 2>/dev/null
dpkg-deb --raw-extract redmine_*.deb redmine && rm redmine_*.deb
sed -i 's/^Version: .*/&+corp1/' redmine/DEBIAN/control
cat >redmine/usr/share/redmine/db/migrate/20270101000000_rename_summary.rb <<END
class RenameSummary < ActiveRecord::Migration[7.2]
  def change = rename_column(:news, :summary, :abstract)
end
END
sed -i 's/^class News < .*/&\n  alias_attribute :summary, :abstract/' redmine/usr/share/redmine/app/models/news.rb
build redmine

for file in *.deb; do
  dpkg-deb --field "$file"
  printf 'Filename: ./%s\nSize: %s\nSHA256: %s\n\n' "$file" "$(stat -c %s "$file")" "$(sha256sum <"$file" | cut -c -64)"
done >Packages
echo 'deb [trusted=yes] file:/var/tmp/updates ./' >/etc/apt/sources.list.d/corp.list
