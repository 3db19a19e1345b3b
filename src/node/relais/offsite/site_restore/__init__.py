"""The part of `relais backup restore-site` that runs on a node."""
