"""DRBD 8.4: its tunnel, its configuration and its state. See drbd.conf(5) and drbdsetup(8)."""

import os
from typing import NamedTuple

from relais.system.addresses import is_on
from relais.system.files import read_text, write_file
from relais.system.locks import locked
from relais.system.paths import PROGRAMS, VOLUMES
from relais.system.process import run
from relais.system.wireguard import MTU, configuration, derive_key, make_interface, read_node_key
from relais.volume.disks import mapped_device
from relais.volume.places import Volume
from relais.volume.record import read_cluster_id

TUNNEL, TUNNEL_UNIT = "relais1", "relais-tunnel-volumes.service"
# drbdsetup(8) ends with it for a resource that does not exist.
NO_RESOURCE = 10


class Drbd(NamedTuple):
    """DRBD's own words. Empty where it has no such object."""

    role: str = ""
    connection: str = ""
    disk: str = ""
    peer_role: str = ""
    peer_disk: str = ""
    # Writes wait until the other node's copy is known to be outdated.
    is_suspended: bool = False
    # Bytes.
    size: int = 0
    out_of_sync: int = 0

    def is_connected(self) -> bool:
        return self.connection == "Connected"

    def is_primary(self) -> bool:
        return self.role == "Primary"


def read_drbd(volume: Volume) -> Drbd:
    words = ("drbdsetup", "events2", "--now", "--statistics", volume.resource)
    return parse_events(run(*words, limit_s=20, codes=(0, NO_RESOURCE)))


def parse_events(text: str) -> Drbd:
    """Each line is `exists OBJECT KEY:VALUE…`. Sizes are in KiB."""
    lines = (line.split() for line in text.splitlines())
    pairs = ((words[1], *word.partition(":")[::2]) for words in lines for word in words[2:])
    values = {f"{kind} {key}": value for kind, key, value in pairs}
    return Drbd(
        role=values.get("resource role", ""),
        connection=values.get("connection connection", ""),
        disk=values.get("device disk", ""),
        peer_role=values.get("connection role", ""),
        peer_disk=values.get("peer-device peer-disk", ""),
        is_suspended=values.get("resource suspended", "no") != "no",
        size=1024 * int(values.get("device size", 0)),
        out_of_sync=1024 * int(values.get("peer-device out-of-sync", 0)),
    )


def drbdadm(volume: Volume, verb: str, *options: str) -> None:
    run("drbdadm", verb, *options, volume.resource, limit_s=120)


def make_metadata(volume: Volume) -> None:
    """`drbdadm create-md` might report the new device to DRBD's makers."""
    where = str(volume.settings["number"]), "v08", mapped_device(volume, "meta"), "flex-external"
    run("drbdmeta", "--force", *where, "create-md", limit_s=120)


def attach_disk(volume: Volume) -> None:
    """`drbdadm up` would connect, too."""
    drbd = read_drbd(volume)
    if not drbd.role:
        run("drbdsetup", "new-resource", volume.resource, limit_s=20)
    if not drbd.disk:
        run("drbdsetup", "new-minor", volume.resource, str(volume.settings["number"]), "0", limit_s=20)
    drbdadm(volume, "attach")


def configuration_file(volume: Volume) -> str:
    return f"/etc/drbd.d/{volume.resource}.res"


def configure(volume: Volume) -> bool:
    """Returns whether the file has changed."""
    number, (own, other) = volume.settings["number"], volume.settings["tunnel"]["ends"]
    text = f"""# Made by relais: see docs/volumes.md
resource {volume.resource} {{
  device {volume.device} minor {number};
  disk {mapped_device(volume, "data")};
  meta-disk {mapped_device(volume, "meta")};
  handlers {{ fence-peer "{PROGRAMS}/volume alone {volume.name}"; }}
  disk {{
    fencing resource-and-stonith; on-io-error detach;
    # During a copy, each write of a visitor waits behind the blocks that are on their way.
    c-plan-ahead 10; c-fill-target 1M; c-min-rate 4M; c-max-rate 400M;
  }}
  net {{
    protocol C;
    # Corosync notices a lost node first. These limits are for a broken tunnel, and a disk that hangs.
    timeout 40; ko-count 2; ping-int 5; ping-timeout 30; connect-int 5; socket-check-timeout 5;
    csums-alg sha256; verify-alg sha256; max-buffers 8000;
  }}
  on {os.uname().nodename} {{ address {own}:{number}; }}
  on other-node {{ address {other}:{number}; }}
}}
"""
    if text == read_text(configuration_file(volume)):
        return False
    write_file(configuration_file(volume), text, mode=0o644)
    return True


def has_tunnel(volume: Volume) -> bool:
    return is_on(TUNNEL, volume.settings["tunnel"]["ends"][0])


def keep_tunnel(volume: Volume) -> None:
    """All volumes share it. `syncconf` interrupts nothing that stays the same."""
    tunnel = volume.settings["tunnel"]
    with locked(f"{VOLUMES}/.tunnel.lock"):
        if not os.path.exists(f"/sys/class/net/{TUNNEL}"):
            make_interface(TUNNEL, TUNNEL_UNIT)
        text = configuration(read_cluster_id(volume), "volumes", tunnel["end"], tunnel["other"], tunnel["port"])
        # A new private key would end the session until the other node has one, too. A new preshared key does not.
        text += f"PresharedKey = {derive_key(read_node_key(), 'volumes')}\n"
        run("wg", "syncconf", TUNNEL, "/dev/stdin", stdin=text, limit_s=20)
        if not has_tunnel(volume):
            run("ip", "address", "flush", "dev", TUNNEL)
            run("ip", "address", "add", f"{tunnel['ends'][0]}/30", "dev", TUNNEL)
        run("ip", "link", "set", TUNNEL, "mtu", str(MTU), "up")
