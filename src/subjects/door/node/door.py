#!/usr/bin/python3 -B
"""Made by relais: passes visitors on to the node that serves. The program is in relais_door, next to it."""

from relais_door.commands import main

if __name__ == "__main__":
    main()
