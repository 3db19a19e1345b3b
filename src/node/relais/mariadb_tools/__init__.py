"""Work on MariaDB that has a beginning and an end: restores, and the conversion and comparison of tables."""
