"""A program or a stack at its own address has no web server that could answer 503. So its connections are refused."""

from relais.system.nftables import replace_table

TABLE = "inet relais_behind"


def refuse(addresses: list[str]) -> None:
    """Replaces the rules, and removes them if there is no address. Health checks pass. Raises OSError."""
    lines = []
    if addresses:
        # Before the addresses of containers are translated.
        lines += ["chain visitors {", "type filter hook prerouting priority raw", "iif lo accept"]
        for address in addresses:
            match = f"{'ip6' if ':' in address else 'ip'} daddr {address}"
            lines += [f"{match} tcp flags syn / syn,ack reject with tcp reset", f"{match} meta l4proto udp drop"]
        lines.append("}")
    replace_table(TABLE, "".join(f"{line}\n" for line in lines), limit_s=10)
