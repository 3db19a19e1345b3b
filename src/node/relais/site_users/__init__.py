"""Gives sites their own accounts, and takes that back. commands.py has the steps."""
