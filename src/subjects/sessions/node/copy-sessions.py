#!/usr/bin/python3 -B
"""Made by relais: copies PHP's sessions to the other nodes. The program is in relais_sessions, next to this file."""

import asyncio

from relais_sessions.service import main

if __name__ == "__main__":
    asyncio.run(main())
