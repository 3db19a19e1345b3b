#!/usr/bin/python3 -B
"""Made by relais: renews the lease of the service addresses. The program is in relais_lease, next to it."""

from relais_lease.service import main

if __name__ == "__main__":
    main()
