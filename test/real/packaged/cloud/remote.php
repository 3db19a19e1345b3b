<?php
// Has the URLs of Nextcloud's WebDAV, whose clients send a password with each request.
if (($_SERVER['PHP_AUTH_USER'] ?? '') !== 'visitor') exit(http_response_code(401));
$file = __DIR__ . '/data/' . basename($_SERVER['PATH_INFO']);
is_dir(__DIR__ . '/data') || mkdir(__DIR__ . '/data');
if ($_SERVER['REQUEST_METHOD'] === 'PUT') copy('php://input', $file);
elseif ($_SERVER['REQUEST_METHOD'] === 'PROPFIND') echo $_SERVER['PATH_INFO'];
else readfile($file);
