"""Keeps stacks apart from each other and from PHP."""
