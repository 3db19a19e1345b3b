# Sets up WordPress. See ../set-up.sh for its folder, variables and functions.

# Themes, plugins and languages of Debian's packages are links, so that they get Debian's updates.
for part in themes plugins languages; do
  mkdir -p "wp-content/$part"
  for each in /usr/share/wordpress/wp-content/"$part"/*; do
    [ ! -e "$each" ] || ln -sfn "$each" "wp-content/$part/${each##*/}"
  done
done
mkdir -p wp-content/uploads

# The keys of its cookies.
{
  echo '<?php'
  for key in AUTH SECURE_AUTH LOGGED_IN NONCE; do
    echo "define('${key}_KEY', '$(random_text 64)');"
    echo "define('${key}_SALT', '$(random_text 64)');"
  done
} >settings.php

# Its own installer, without the mail that it sends, and without its request for a page that is not open yet.
HTTP_HOST=default php <<'PHP'
<?php
define('WP_INSTALLING', true);
define('WP_DISABLE_FATAL_ERROR_HANDLER', true);
function wp_new_blog_notification() {}
require '/usr/share/wordpress/wp-load.php';
require ABSPATH . 'wp-admin/includes/upgrade.php';
add_filter('pre_http_request', fn () => new WP_Error());
wp_install(getenv('SITE'), 'admin', 'admin@' . getenv('SITE'), true, '', getenv('PASSWORD'));
update_option('permalink_structure', '/%year%/%monthnum%/%day%/%postname%/');
delete_option('rewrite_rules');
PHP
# WordPress ends with the exit code 0 after an error, too.
[ "$(sql -e 'SELECT COUNT(*) FROM wp_users')" = 1 ]
