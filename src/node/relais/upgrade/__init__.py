"""Keeps what `relais upgrade --undo` needs. relais sends these modules with each command."""
