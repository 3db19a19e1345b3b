"""Nightly backups of a database on this machine: the program `backups`. verbs.py begins it."""
