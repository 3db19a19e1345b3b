"""`jobs:` of a service run at their times, on the node with its address, and never twice. See commands.py."""
