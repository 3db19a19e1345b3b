"""Asks Pacemaker. Each function raises OSError without an answer, because that is not the same as "none"."""

import re

from relais.system.process import run

# crm_error(8): CRM_EX_NOSUCH
NO_SUCH_OBJECT = 105


def read_attribute(name: str) -> dict[str, str]:
    """Returns the value on each node that has one."""
    try:
        output = run("attrd_updater", "--query", "--all", "--name", name, limit_s=10, codes=(0, NO_SUCH_OBJECT))
    except OSError as error:
        # Debian 12 says it with another exit code.
        if "attribute does not exist" in str(error):
            return {}
        raise
    return dict(re.findall(r'host="([^"]+)".* value="([^"]+)"', output))


def list_members() -> list[str]:
    return run("crm_node", "--partition", limit_s=10).split()


def has_quorum() -> bool:
    return run("crm_node", "--quorum", limit_s=5).strip() == "1"


def locate(resource: str) -> list[str]:
    """Returns the nodes on which it runs. After a failed live migration, these are both."""
    return re.findall(r"is running on: (\S+)", run("crm_resource", "--locate", "--resource", resource, limit_s=5))


def find_next_node(resource: str) -> str | None:
    """Returns the node on which Pacemaker is about to start it. A restart in place does not count."""
    plan = run("crm_simulate", "--live-check", "--run", "--output-as=xml", limit_s=5)
    for element in re.findall(r"<rsc_action [^>]*>", plan):
        action: dict[str, str] = dict(re.findall(r'(\S+)="([^"]*)"', element))
        if action.get("resource") == resource and action.get("blocked") != "true":
            return action.get("dest") or (action.get("node") if action.get("action") == "start" else None)
    return None
