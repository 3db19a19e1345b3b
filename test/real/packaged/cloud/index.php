<?php
// Has the URLs of Nextcloud's pages: /index.php/login, /index.php/apps/files/.
session_start();
$path = $_SERVER['PATH_INFO'] ?? '';
if ($path === '/login' && isset($_POST['user'])) $_SESSION['user'] = $_POST['user'];
echo $path === '/apps/files/' && isset($_SESSION['user']) ? "Files of $_SESSION[user]" : 'Log in';
