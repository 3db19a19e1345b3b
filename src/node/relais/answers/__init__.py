"""Holds the answers to visitors until the other nodes have the sessions and Valkey's writes from before them.

    service.py    the program, with a queue for each service
    hold.py       for which nodes an answer waits, and how long
    sessions.py   asks the program that copies PHP's sessions
    valkey.py     asks a Valkey

See docs/decisions/answers.md.
"""
