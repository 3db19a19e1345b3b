"""The daemon `database watch`, and its threads."""
