<?php
session_start();
if (isset($_GET['login'])) $_SESSION['user'] = $_GET['login'];
if (isset($_GET['logout'])) session_destroy();
echo $_SESSION['user'] ?? 'nobody';
