# Sets up MediaWiki. See ../set-up.sh for its folder, variables and functions.

# Its installer refuses to work if it finds settings, and /etc/mediawiki has some already.
rm -f LocalSettings.php
password=$(mktemp)
trap 'rm -f "$password"' EXIT
printf %s "$PASSWORD" >"$password"
MW_CONFIG_FILE=$PWD/LocalSettings.php php /usr/share/mediawiki/maintenance/install.php \
  --server "http://$SITE" --scriptpath '' --confpath "$PWD" --passfile "$password" \
  --dbserver localhost --dbname mediawiki --dbuser "$USER" --dbpass '' "$SITE" Admin

mkdir -p images
cat >>LocalSettings.php <<'PHP'
$wgEnableUploads = true;
$wgArticlePath = '/index.php/$1';

# Sessions and caches are in the database, which all nodes share. APCu would have other values on each node.
$wgMainCacheType = CACHE_DB;
$wgSessionCacheType = CACHE_DB;

# Only people with an account write, and only Admin makes accounts.
$wgGroupPermissions['*']['edit'] = false;
$wgGroupPermissions['*']['createaccount'] = false;
PHP
