"""Settings that all nodes have in common. Patroni keeps them in the arbiter's store."""

import json
import os
import re

from relais.postgresql.cluster import Cluster
from relais.postgresql.queries import rows
from relais.postgresql.servers import Server
from relais.postgresql.settings import FORMER, Json

# Settings of one machine, or of Patroni itself.
# The command that archives the log goes with archive_mode: alone, that keeps all of the log until the disk is full.
NOT_SHARED = re.compile(
    r"(?<!^archive)_command$|_(file|directory|directories)$"
    r"|^(listen_addresses|port|cluster_name|ssl.*|synchronous_standby_names"
    r"|primary_.*|recovery_.*|lc_.*|config_file|include.*)$"
)

HERE_ONLY = re.compile("(127[.]|::1|localhost$|samehost$)")


def own_settings(server: Server) -> Json:
    """Settings of the admin, the same on every node from now on."""
    lines = server.sql(
        "SELECT json_build_object(name, current_setting(name)) FROM pg_settings "
        "WHERE source = 'configuration file' AND setting IS DISTINCT FROM boot_val "
        "AND sourcefile NOT LIKE '%/relais-sizes.conf'"
    ).splitlines()
    settings = {name: value for line in lines for name, value in json.loads(line).items()}
    return with_archive({name: value for name, value in settings.items() if not NOT_SHARED.search(name)}, "")


def with_archive(settings: Json, command: str) -> Json:
    """Both or neither. `command` counts where the settings have none."""
    if (
        settings.get("archive_mode", "off") in ("off", False)
        or settings.get("archive_command")
        or settings.get("archive_library")
    ):
        return settings
    return {**settings, "archive_command": command} if command else {**settings, "archive_mode": "off"}


def own_lines(path: str) -> list[str]:
    """The admin's own lines of pg_hba.conf or pg_ident.conf."""
    with open(path) as file:
        lines = [line.strip() for line in file]
    return [line for line in lines if line and not line.startswith("#") and not is_ours(line)]


def is_ours(line: str) -> bool:
    """In pg_ident.conf by the name of the map."""
    return line.endswith("# relais") or re.match(r"relais(-local)?\s", line) is not None


def shared_settings(cluster: Cluster, settings: Json, access: list[str], names: list[str]) -> Json:
    """Settings for Patroni. `access` has the admin's lines of pg_hba.conf, and `names` those of pg_ident.conf."""
    wanted = cluster.settings["shared"]
    server = wanted["postgresql"]
    lines = {"pg_hba": [*server["pg_hba"], *access], "pg_ident": [*server["pg_ident"], *names]}
    return {**wanted, "postgresql": {**server, "parameters": {**settings, **server["parameters"]}, **lines}}


def settings_now(cluster: Cluster, now: Json) -> Json:
    """From what all nodes have: that of an earlier version, too, which left out names of accounts and the
    command of the archive.
    """
    own = now.get("postgresql", {})
    settings = own.get("parameters", {})
    commands = [command for node in cluster.nodes for command in archive_commands(cluster, node)]
    names = [line for line in own.get("pg_ident", []) if not is_ours(line)]
    former = f"{FORMER}/pg_ident.conf"
    return shared_settings(
        cluster,
        with_archive(settings, commands[0] if commands else ""),
        [line for line in own.get("pg_hba", []) if not is_ours(line)],
        names or (own_lines(former) if os.path.exists(former) else []),
    )


def listen(cluster: Cluster, config: Json) -> str:
    """Addresses on which PostgreSQL listens: the nodes and this machine need no more.
    An admin's line of pg_hba.conf for others says that they come here.
    """
    lines = [line.split() for line in config.get("postgresql", {}).get("pg_hba", []) if not is_ours(line)]
    is_open = any(
        line[0].startswith("host") and len(line) > 4 and "reject" not in line and not HERE_ONLY.match(line[3])
        for line in lines
    )
    own = cluster.nodes[cluster.own]
    return "*:5432" if is_open else f"localhost,{f'[{own}]' if ':' in own else own}:5432"


def archive_commands(cluster: Cluster, node: str) -> list[str]:
    try:
        lines = rows(
            "SELECT setting FROM pg_settings WHERE name = 'archive_command'",
            f"service=relais host={cluster.nodes[node]} target_session_attrs=any",
        )
    except OSError:
        return []
    return [line for line in lines if line not in ("", "(disabled)")]
