"""Asks the kernel for a table, without the start of nft(8): linux/netfilter/nf_tables.h."""

import socket
import struct

NETLINK_NETFILTER, NLM_F_REQUEST, NFPROTO_INET, NFTA_TABLE_NAME = 12, 1, 1, 1
# The first byte is NFNL_SUBSYS_NFTABLES.
NFT_MSG_NEWTABLE, NFT_MSG_GETTABLE = 0x0A00, 0x0A01


def confirms_table(name: str) -> bool:
    """For the family inet. Also returns False if the kernel can't be asked."""
    text = name.encode() + b"\0"
    body = struct.pack("=B3xHH", NFPROTO_INET, 4 + len(text), NFTA_TABLE_NAME) + text + bytes(-len(text) % 4)
    try:
        with socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, NETLINK_NETFILTER) as kernel:
            kernel.send(struct.pack("=IHHII", 16 + len(body), NFT_MSG_GETTABLE, NLM_F_REQUEST, 0, 0) + body)
            return struct.unpack_from("=4xH", kernel.recv(4096, socket.MSG_DONTWAIT)) == (NFT_MSG_NEWTABLE,)
    except OSError:
        return False
