"""The changes with which run-patroni starts Patroni. They run in its process, as the user postgres."""
