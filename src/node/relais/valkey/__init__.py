"""Has Valkey, or Redis, accept writes on the node that visitors use, and copy them to the others: docs/sessions.md."""
