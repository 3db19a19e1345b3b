"""Gives php-fpm and the database the sizes that fit the smaller node. See docs/databases.md"""
