"""Looks after MariaDB on a node. verbs.py has the overview."""
