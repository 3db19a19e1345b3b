#!/usr/bin/python3 -BS
"""Made by relais: hands a service over to another node, for the address agent. See relais_handover/order.py."""

from relais_handover.process import main

main()
