"""Copies SQLite databases that programs write, as snapshots. It runs as the owner of their folders.

A live file is never copied, because 18 of 20 such copies were corrupt. Syncthing copies the snapshots. One replaces a
live file only if it includes everything in there. Otherwise the live file is first copied to the folder `kept`.

    program.py     the commands of `databases`
    watch.py       what is to be done with a database now
    search.py      which databases there are, on any node
    database.py    takes and places a snapshot
    kept.py        saves what would be replaced; entries.py names the rows that only that has
    snapshots.py   their files; versions.py says which one is better
    home.py        the owner's folder, and the notes on each live file
    copy.py        the program `copy-database`, with images.py and replace.py; missing_rows.py is another one
"""
