"""PostgreSQL under Patroni. verbs.py lists what the program `database` does."""
