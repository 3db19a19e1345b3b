"""Freshness checks: work that nobody would miss at once, and other troubles that need an alert."""
