"""The ways into a stack and out of it, and the visitors who wait for it."""
