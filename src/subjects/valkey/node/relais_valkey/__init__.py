"""Made by relais: the parts of /usr/local/lib/relais/valkey. Begin with commands.py."""
