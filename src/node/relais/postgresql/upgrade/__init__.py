"""The next version of PostgreSQL: relais upgrade --database. See docs/decisions/releases.md."""
