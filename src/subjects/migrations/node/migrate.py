#!/usr/bin/python3 -BEs
"""Made by relais: see relais_migrate/job.py. It ignores PYTHONPATH, because its environment is the application's."""

import sys

from relais_migrate.job import main

main(*sys.argv[1:])
