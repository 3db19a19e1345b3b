"""The folders of `sync:` on the volume of their service. Each has its full path there: VOLUME/var/www/uploads.

    folders.py   takes and releases them with the address, and moves files onto the volume or off it
    apply.py     the same for an apply, and the end of Syncthing
    keeper.py    the watcher's part
    mounts.py    the bind mounts, on the node with the address
    users.py     the processes that have files open in a folder when its mount changes
    spare.py     each node's plain folder stays a recent copy, on which the spare is checked
    owners.py    an account may have another number on each node

The volume counts for a folder as soon as it has that path, and the plain folder until then. One rename decides.
"""
