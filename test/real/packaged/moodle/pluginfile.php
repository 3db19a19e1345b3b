<?php
// Has the URLs of Moodle's files: /pluginfile.php/12/mod_resource/content/1/NAME.
require __DIR__ . '/config.php';
if (!isset($_SESSION['user'])) exit(http_response_code(403));
$file = "$dataroot/" . sha1($_SERVER['PATH_INFO']);
isset($_FILES['file']) ? move_uploaded_file($_FILES['file']['tmp_name'], $file) : readfile($file);
