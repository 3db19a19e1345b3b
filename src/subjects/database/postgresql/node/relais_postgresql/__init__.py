"""Made by relais: parts of /usr/local/lib/relais/patroni.py, which looks after PostgreSQL on this node."""
