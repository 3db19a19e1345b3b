"""Runs the command of `migrate:`."""
