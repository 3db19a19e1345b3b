"""Sees to it that no row of MariaDB is on one node only: the program `tables`. verbs.py begins it."""
