<?php
// Accepts a picture for a printed mug, or lists all pictures. It writes plain files, as on a single machine.
require __DIR__ . '/shop.php';
const UPLOADS = '/var/www/uploads';

if ($_SERVER['REQUEST_METHOD'] === 'POST') {
    $name = $_FILES['picture']['name'] ?? '';
    if (!is_string($name) || preg_match('/^[\w-]{1,100}\.(png|jpg)$/D', $name) !== 1) {
        http_response_code(400);
        exit("Choose a .png or .jpg whose name has only letters, digits and hyphens.\n");
    }
    if (!move_uploaded_file($_FILES['picture']['tmp_name'], UPLOADS . '/' . uniqid() . "-$name")) {
        http_response_code(500);
        exit("The picture could not be stored.\n");
    }
    exit(heading('Thank you') . "<p>Your upload is confirmed. <a href=\"/\">Back to the shop</a></p>\n");
}

echo heading('Pictures'), "<table>\n";
foreach (glob(UPLOADS . '/*') as $path) {
    echo '<tr><td>', htmlspecialchars(basename($path)), '<td>', filesize($path), " bytes\n";
}
echo "</table>\n";
