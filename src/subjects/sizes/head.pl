#!/usr/bin/perl
# Made by relais: gives php-fpm and the database the sizes that fit the smaller node. See docs/databases.md
#
#   sizes set LINE...         apply: stores the sizes, and gives them to the servers that run
#   sizes write               before a server reads its settings: writes those that the admin has not set
#   sizes before-php VERSION  the same, before that php-fpm starts
#   sizes new-workers         replaces php-fpm's workers, each between two requests
#
# The files are written again each time, so they follow the admin's settings and a new version of PHP.
