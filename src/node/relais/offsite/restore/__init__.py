"""`relais restore`: brings a site back from the store of its backups, on a new machine. It only reads the store."""
