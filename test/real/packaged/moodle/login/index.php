<?php
require __DIR__ . '/../config.php';
$_SESSION['user'] = $_POST['username'];
