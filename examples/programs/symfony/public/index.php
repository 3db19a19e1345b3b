<?php
require 'Symfony/Bundle/FrameworkBundle/autoload.php';
require 'Symfony/Component/Dotenv/autoload.php';
require 'Symfony/Component/Mime/autoload.php';
require __DIR__ . '/../src/InstalledVersions.php';
require __DIR__ . '/../src/Kernel.php';

(new Symfony\Component\Dotenv\Dotenv())->load(__DIR__ . '/../.env');
$kernel = new App\Kernel('prod', false);
$request = Symfony\Component\HttpFoundation\Request::createFromGlobals();
$kernel->terminate($request, $kernel->handle($request)->send());
