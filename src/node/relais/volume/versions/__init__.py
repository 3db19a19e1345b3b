"""The deleted and replaced files of a mirrored volume, for `relais files`. Each node keeps its own.

    VERSIONS/present/PATH                 each file as this node last saw it
    VERSIONS/2026-12-22T11-00-05Z/PATH    those that were gone or different at that time
    VERSIONS/clock.json                   the time by which they expire

Only root gets in there. The files are plain ones, with their owners. See docs/decisions/backups.md
"""
