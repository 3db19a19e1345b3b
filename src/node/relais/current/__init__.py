"""Knows whether this node has all files, sessions, Valkey's data and the record of jobs. rule.py decides."""
