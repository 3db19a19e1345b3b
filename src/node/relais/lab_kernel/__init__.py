"""A second kernel for a lab host that is a container: User-Mode Linux, with DRBD. Only `relais lab` installs it."""
