"""Mirrored volumes: once a visitor has an answer, all that was written before it is on both nodes.

    hold.py     packets of the programs wait until the journal is committed
    mount.py    ext4 with data=journal, on the node with the address
    drbd.py     DRBD with protocol C, through a WireGuard tunnel
    disks.py    preallocated files, as block devices

record.py has the arbiter's record of the complete copies, and rule.py decides who may change it.
fill.py gives a new volume its first files, and switch.py does so for a stack that runs.
See docs/decisions/volumes.md
"""
