# Sets up Cacti, as Debian's package does with a database of its own. See ../set-up.sh for its folder, variables and
# functions.

# The package's folders for these belong to www-data.
mkdir -p log cache/boost cache/realtime cache/spikekill

# Tables in memory would be empty on the other node.
sed 's/ENGINE=MEMORY/ENGINE=InnoDB/I' /usr/share/cacti/conf_templates/cacti.sql | sql
sql <<SQL
-- Its example would scan 192.168.1.0/24 each day.
UPDATE automation_networks SET enabled = '';
UPDATE user_auth SET password = '$(password_hash)', must_change_password = '' WHERE id = 1;
UPDATE version SET cacti = '$(cat /usr/share/cacti/site/include/cacti_version)';
REPLACE INTO settings VALUES ('rrdtool_version', '$(rrdtool --version | sed -n '1s/^RRDtool \([0-9.]*\).*/\1/p')');
REPLACE INTO settings VALUES ('path_cactilog', '$PWD/log/cacti.log'), ('path_stderrlog', '$PWD/log/stderr.log'),
  ('boost_png_cache_directory', '$PWD/cache/boost/'), ('realtime_cache_path', '$PWD/cache/realtime/'),
  ('spikekill_backupdir', '$PWD/cache/spikekill/');
SQL

# The key of its forms.
random_text 64 >secret

# The general templates. The others take minutes, and Cacti's page "Import Packages" adds them.
for name in Local_Linux_Machine Generic_SNMP_Device NetSNMP_Device; do
  php /usr/share/cacti/cli/import_package.php \
    --filename="/usr/share/cacti/site/install/templates/$name.xml.gz" >/dev/null
done
