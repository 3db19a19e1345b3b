"""Talks to the engines: databases, Valkey, Syncthing, restic and podman."""
