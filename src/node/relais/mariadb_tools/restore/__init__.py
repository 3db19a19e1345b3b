"""Tries a backup in a second MariaDB, and restores from there. verbs.py begins it."""
