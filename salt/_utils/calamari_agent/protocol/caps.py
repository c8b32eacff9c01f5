"""The three sets of caps that the manual offers for Calamari's cephx user, by service."""

from __future__ import annotations

READ_ONLY = {"mon": "allow r", "mgr": "allow r"}
MANAGE = {"mon": "allow rw", "mgr": "allow rw"}
STORAGE = {
    "mon": "allow rw, allow service auth rwx, allow command sessions",
    "mgr": "allow rw",
    "mds": "allow *",
    "osd": "profile rbd, allow rwx tag rgw *=*, allow r pool=.nfs",
}
PROFILES = {"read_only": READ_ONLY, "manage": MANAGE, "storage": STORAGE}
"""Each allows all that the one before it does."""
