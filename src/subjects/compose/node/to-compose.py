#!/usr/bin/python3 -B
"""Set up by relais, which has left: see relais_stacks/to_compose.py"""

import sys

from relais_stacks.to_compose import main

main(sys.argv[1:])
