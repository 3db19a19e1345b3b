# Sets up Zabbix. See ../set-up.sh for its folder, variables and functions.

sql -e 'ALTER DATABASE COLLATE utf8mb4_bin'
for part in schema images data; do
  # An error in the middle of a pipe would not be noticed.
  gzip --test "/usr/share/zabbix-server-mysql/$part.sql.gz"
  zcat "/usr/share/zabbix-server-mysql/$part.sql.gz" | sql
done
sql <<SQL
UPDATE users SET passwd = '$(password_hash)' WHERE username = 'Admin';
SQL
