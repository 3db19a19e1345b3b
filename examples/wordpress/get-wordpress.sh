#!/bin/sh
# Makes the folder wordpress/ here from Debian's packages, as wordpress.org has it. For a WordPress from wordpress.org run it after you have unpacked that:
# it then only adds wp-config.php and .user.ini.
set -eu
cd "$(dirname "$0")"

if [ ! -e wordpress/wp-includes ]; then
  parts=$(mktemp -d)
  trap 'rm -rf "$parts"' EXIT
  theme=$(apt-cache depends wordpress | sed -n 's/.*Recommends: \(wordpress-theme-.*\)/\1/p' | head -n 1)
  (cd "$parts" && apt-get -qq -o APT::Sandbox::User=root download wordpress "$theme" libjs-cropper libjs-lodash libjs-underscore php-getid3 ca-certificates)
  for package in "$parts"/*.deb; do dpkg-deb --extract "$package" "$parts/all"; done
  # Debian keeps parts of it in separate packages, and links to them.
  mkdir -p "$parts/all/etc/ssl/certs"
  cat "$parts"/all/usr/share/ca-certificates/mozilla/*.crt >"$parts/all/etc/ssl/certs/ca-certificates.crt"
  find "$parts/all" -type l | while read -r link; do
    target=$(readlink "$link")
    case $target in /*) ln -sfn "$parts/all$target" "$link" ;; esac
  done
  rm "$parts/all/usr/share/wordpress/wp-config.php"
  mkdir -p wordpress
  # The page that relais init has made would hide the blog.
  [ ! -e wordpress/index.html ] || mv wordpress/index.html wordpress/index.html~
  cp -rL "$parts/all/usr/share/wordpress/." wordpress
  cp -rL "$parts/all/var/lib/wordpress/wp-content/." wordpress/wp-content
fi

if [ ! -e wordpress/wp-config.php ]; then
  {
    echo "<?php"
    echo "// The web server's user logs in to the database on its own machine without a password."
    echo "define('DB_NAME', 'wordpress');"
    echo "define('DB_USER', getenv('USER'));"
    echo "define('DB_PASSWORD', '');"
    echo "define('DB_HOST', 'localhost');"
    echo "define('DB_CHARSET', 'utf8mb4');"
    for key in AUTH_KEY SECURE_AUTH_KEY LOGGED_IN_KEY NONCE_KEY AUTH_SALT SECURE_AUTH_SALT LOGGED_IN_SALT NONCE_SALT; do
      echo "define('$key', '$(head -c 48 /dev/urandom | base64 -w 0)');"
    done
    # shellcheck disable=SC2016
    echo '$table_prefix = '"'wp_';"
    echo "if (!defined('ABSPATH')) define('ABSPATH', __DIR__ . '/');"
    echo "require_once ABSPATH . 'wp-settings.php';"
  } >wordpress/wp-config.php
fi
# PHP alone accepts pictures of 2 MB at most.
[ -e wordpress/.user.ini ] || printf 'upload_max_filesize = 64M\npost_max_size = 64M\n' >wordpress/.user.ini
echo "WordPress is in $(pwd)/wordpress."
