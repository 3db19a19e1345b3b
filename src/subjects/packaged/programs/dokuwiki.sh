# Sets up DokuWiki. See ../set-up.sh for its folder, variables and functions.

for part in attic cache index locks log media media_attic media_meta meta pages tmp; do mkdir -p "data/$part"; done
mkdir -p conf
ln -sf /etc/dokuwiki/plugins.php /etc/dokuwiki/plugins.required.php conf/

# The admin's pages of the wiki change local.php, but not local.protected.php.
cat >conf/local.protected.php <<PHP
<?php
\$conf['savedir'] = '$PWD/data';
PHP
cat >conf/local.php <<PHP
<?php
\$conf['title'] = '$SITE';
\$conf['useacl'] = 1;
\$conf['superuser'] = '@admin';
\$conf['disableactions'] = 'register';
PHP

# Everybody reads, and people with an account write and upload.
printf '# <?php exit()?>\n*\t@ALL\t1\n*\t@user\t8\n' >conf/acl.auth.php
printf '# <?php exit()?>\nadmin:%s:Admin:admin@%s:admin,user\n' "$(password_hash)" "$SITE" >conf/users.auth.php
