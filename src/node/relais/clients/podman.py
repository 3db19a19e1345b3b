"""Runs podman for the containers of stacks."""

from relais.system import process

# Its events would fill the journal between the lines of the programs.
# podman prefers crun if that is installed, too, and crun does not run with both kinds of cgroups.
PODMAN = ("podman", "--events-backend=none", "--runtime=runc")


def run(*words: str, options: process.Options = process.USUAL) -> str:
    """Returns its output without the last newline. Raises Failed."""
    return process.run(*PODMAN, *words, options=options).strip()


def succeeds(*words: str) -> bool:
    return process.succeeds(*PODMAN, *words)


def list_running(label: str) -> dict[str, str]:
    """Returns the first process of each container that has this label, by the container's name."""
    lines = run("ps", f"--filter=label={label}", "--format={{.Names}} {{.Pid}}").splitlines()
    return dict(line.split() for line in lines)
