<?php
// Has the URLs of Nextcloud's API, whose clients send a token.
echo $_SERVER['PATH_INFO'], ' ', $_SERVER['HTTP_AUTHORIZATION'] ?? 'without a token';
