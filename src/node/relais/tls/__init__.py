"""Helps src/subjects/tls/certificates.sh, which gets and renews certificates."""
