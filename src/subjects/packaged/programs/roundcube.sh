# Sets up Roundcube. See ../set-up.sh for its folder, variables and functions.
# Its accounts are those of the mail server.

sql </usr/share/roundcube/SQL/mysql.initial.sql

mkdir -p config temp
ln -sf /etc/roundcube/defaults.inc.php /etc/roundcube/mimetypes.php config/
cat >config/config.inc.php <<PHP
<?php
// Your mail server, such as ssl://mail.example.org. All settings: defaults.inc.php
\$config['imap_host'] = 'localhost:143';
\$config['smtp_host'] = 'localhost:587';

\$config['db_dsnw'] = 'mysql://' . getenv('USER') . '@localhost/roundcube';
\$config['log_driver'] = 'syslog';
\$config['des_key'] = '$(random_text 24)';
\$config['plugins'] = [];
\$config['enable_spellcheck'] = false;
// Attachments of a mail that is not sent yet are on all nodes, too.
\$config['temp_dir'] = '$PWD/temp';
PHP
