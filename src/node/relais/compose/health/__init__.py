"""The health check of a stack, and what `relais status` learns about it."""
