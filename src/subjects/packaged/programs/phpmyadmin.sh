# Sets up phpMyAdmin. See ../set-up.sh for its folder, variables and functions.

sql </usr/share/phpmyadmin/sql/create_tables.sql

# The key of its cookies.
random_text 32 >secret
