"""Off-site backups: sends them to the store, and fetches them from there. See docs/backups.md"""
