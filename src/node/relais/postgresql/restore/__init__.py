"""Tries a backup in a second server, and restores from there. relais sends these modules with each command."""
