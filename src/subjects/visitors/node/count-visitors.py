#!/usr/bin/python3 -B
"""Made by relais: counts what visitors get, and keeps queues short. The program is in relais_visitors, next to it."""

from relais_visitors.service import main

if __name__ == "__main__":
    main()
