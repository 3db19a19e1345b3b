#!/usr/bin/python3 -B
"""Made by relais: has Valkey, or Redis, accept writes on the node that visitors use, and copy them to the others.

See docs/sessions.md. The commands are in relais_valkey/commands.py, next to this file.
"""

from relais_valkey.commands import main

main()
