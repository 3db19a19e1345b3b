"""Starts /usr/local/lib/relais/valkey. commands.py has the commands."""

import os
import sys

SETTINGS = "/etc/relais/valkey.json"


def main() -> None:
    # Only stacks have servers then. Visitors wait while the address agent asks, and the imports take most of that time.
    if sys.argv[1:] in (["leave"], ["left"], ["arrive"], ["state"]) and not os.path.exists(SETTINGS):
        return
    from relais.valkey import commands

    commands.main()
