"""Metrics for Prometheus: the part of `relais status --output prometheus` that one node knows."""
