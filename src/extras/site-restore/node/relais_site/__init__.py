"""Made by relais: the part of `relais backup restore-site` that runs on a node."""
