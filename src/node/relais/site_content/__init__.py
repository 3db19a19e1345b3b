"""Puts the content of a site, or of a program, in place on a node, and keeps what others write there."""
