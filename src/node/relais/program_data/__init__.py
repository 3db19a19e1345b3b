"""The folders into which sites and programs write."""
