"""Where the files of stacks are, on a node and on a server that relais has left."""

import os

DEFINITIONS = os.environ.get("STACKS", "/etc/relais/stacks")
# See docker/adopt.py
ADOPTIONS = "/var/lib/relais-stacks"


def is_cluster_node() -> bool:
    """A server that relais has left lacks its other programs. Its stacks and databases are set up."""
    return "STACKS" not in os.environ
