#!/usr/bin/python3 -B
"""Made by relais: has Valkey, or Redis, accept writes on the node that visitors use, and copy them to the others.

See docs/sessions.md. The commands are in relais_valkey/commands.py, next to this file.
"""

import os
import sys

# Only stacks have servers then. Visitors wait while the address agent asks, and the imports take most of that time.
if sys.argv[1:] in (["leave"], ["left"], ["arrive"], ["state"]) and not os.path.exists("/etc/relais/valkey.json"):
    sys.exit()

from relais_valkey.commands import main

main()
