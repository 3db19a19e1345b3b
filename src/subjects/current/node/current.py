#!/usr/bin/python3 -B
"""Made by relais: knows whether this node has all files, sessions, Valkey's data and the record of jobs."""

from relais_current.service import main

main()
