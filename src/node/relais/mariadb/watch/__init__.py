"""The daemon `database watch`, and its parts."""
