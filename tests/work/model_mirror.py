"""A model of images that are mirrored by snapshots between two clusters. `tests/recovery/` has real ones."""

from __future__ import annotations

import time
from itertools import count

from calamari_agent.protocol.rbd_history import Mark, Role
from tests.fixtures.orchestrator.model import FSID

SECOND = "5c3aa5c4-d5d4-4d0a-b8a0-b2a6f3a5d002"
"""The fsid of a cluster that has only the copies."""
NAMES = "disk-a", "disk-b"


class ModelMirror:
    def __init__(self):
        self._ids = count(1)
        self.marks = {(fsid, name): [] for fsid in (FSID, SECOND) for name in NAMES}
        self.is_stalled = False
        self.clients = []
        self.others = []
        """The rows of the images that are not mirrored, in both clusters."""
        self.facts = {}
        """By fsid and name: further fields of an image's row."""
        self.unread = {FSID: [], SECOND: []}
        """The names of the images that cannot be read."""
        for name in NAMES:
            self._add(FSID, name, Role.PRIMARY)
        self.advance()

    def _add(self, fsid, name, role, source=None):
        self.marks[fsid, name].append(Mark(role, next(self._ids), int(time.time()), source))

    def role(self, fsid, name):
        marks = self.marks[fsid, name]
        return marks[-1].role if marks else Role.COPY

    def primaries(self, fsid):
        return [name for name in NAMES if self.role(fsid, name) == Role.PRIMARY]

    def advance(self):
        """Copy as rbd-mirror does: a demotion only to a copy that follows, and nothing after a split."""
        for (fsid, name), marks in self.marks.items() if not self.is_stalled else ():
            other = SECOND if fsid == FSID else FSID
            theirs, role = self.marks[other, name], self.role(other, name)
            if not marks or (theirs and theirs[-1].source == marks[-1].id):
                continue
            has_demotion = role == Role.DEMOTED and any(
                mark.source == theirs[-1].id for mark in marks
            )
            if marks[-1].role == Role.PRIMARY and (
                has_demotion or role in (Role.COPY, Role.DEMOTED_COPY)
            ):
                self._add(other, name, Role.COPY, marks[-1].id)
            elif marks[-1].role == Role.DEMOTED and role == Role.COPY:
                self._add(other, name, Role.DEMOTED_COPY, marks[-1].id)

    def survey(self, fsid):
        images = [
            {"pool": 1, "namespace": "", "id": f"{fsid} {name}", "name": name, "global_id": name}
            | {"mode": "snapshot", "primary": name in self.primaries(fsid), "is_scheduled": True}
            | {"marks": [list(mark) for mark in self.marks[fsid, name]]}
            | self.facts.get((fsid, name), {})
            for name in NAMES
            if name not in self.unread[fsid]
        ]
        return {
            "images": images,
            "others": self.others,
            "unread": [f"1//{fsid} {name}" for name in self.unread[fsid]],
            "pools": {1: {"daemons": [{"instance": "1", "errors": []}]}},
        }

    def change(self, given):
        for image in given["images"]:
            fsid, name = image["id"].split()
            if given["action"] == "demote":
                self._add(fsid, name, Role.DEMOTED)
                continue
            if image["force"]:
                self._add(fsid, name, Role.ORPHAN)
            assert self.role(fsid, name) in (Role.DEMOTED, Role.DEMOTED_COPY, Role.ORPHAN)
            self._add(fsid, name, Role.PRIMARY)
