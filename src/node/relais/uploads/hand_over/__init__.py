"""A service's files and SQLite databases arrive on the other nodes before its address does.

program.py   the commands, and the step for which visitors wait on the new node
owners.py    whose folders there are, and how a command runs as their owner
peers.py     asks an owner's Syncthing
leaving.py   the steps on the old node
ready.py     whether the other nodes have everything, and whether this one has
"""
