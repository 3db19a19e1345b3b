#!/usr/bin/python3 -B
"""Made by relais: see relais_stacks/adopt.py"""

import sys

from relais_stacks.adopt import main

main(*sys.argv[1:])
