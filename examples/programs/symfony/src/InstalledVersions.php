<?php
// Symfony asks Composer which packages there are. A program with the folder vendor/ does not need this file.
namespace Composer;

class InstalledVersions
{
    public static function isInstalled(string $package): bool { return false; }
}
