"""Made by relais: the options of podman for a stack's containers."""

# Its events would fill the journal between the lines of the programs.
# podman prefers crun if that is installed, too, and crun does not run with both kinds of cgroups.
PODMAN = ("podman", "--events-backend=none", "--runtime=runc")
