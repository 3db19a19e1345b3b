"""The database and the Valkey that a stack gets from its node."""
