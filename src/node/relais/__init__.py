"""The programs of relais on a node. CONTRIBUTING.md has the layout."""
