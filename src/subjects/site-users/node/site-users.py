#!/usr/bin/python3 -B
"""Made by relais: runs each site as its own user. The program is in relais_users, next to this file."""

from relais_users.commands import main

if __name__ == "__main__":
    main()
