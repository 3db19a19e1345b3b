"""Copies PHP's session files to the other nodes as soon as they change. See docs/sessions.md

Each node sends what changes in its own folder, and writes what the others send. PHP is not involved:
its sessions stay files, with its own locks, lifetime and clean-up, also while no other node answers.
The answer to the visitor waits for the copy: see answers/.
"""
