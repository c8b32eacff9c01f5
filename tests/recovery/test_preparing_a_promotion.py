"""Which snapshots a forced promotion rewrites. `test_interrupted_copies.py` has real images."""

from __future__ import annotations

import pytest

from calamari_agent.containers import copy_rollback
from calamari_agent.containers.copy_content import History
from calamari_agent.containers.image_header import COPY, Header, Mirror, Snapshot
from tests.rbd.stored_objects import mirrored_image

SIZE = 16 << 20
COMPLETE = Snapshot(1, b".mirror.a", SIZE, 0, 0, Mirror(COPY, True, b"other", 9), b"")


class Pool:
    """Stands for a pool without objects, and records the changes of the header."""

    def __init__(self):
        self.written = {}

    def change(self, name, expected, entries, calls):
        self.written |= entries


def history_with(entry: bytes) -> History:
    """Return an image that got a user's snapshot after its last complete copy."""
    omap = mirrored_image()["rbd_header.a1"]
    omap = {key: value for key, value in omap.items() if not key.startswith(b"snapshot_")}
    snapshots = {COMPLETE.key: COMPLETE.encoded(), COMPLETE._replace(id=2).key: entry}
    return History(Header("a1", omap | snapshots))


def of_user(name: bytes) -> bytes:
    return Snapshot(2, name, SIZE, 0, 0, None, b"").encoded()


@pytest.mark.parametrize("name", [b"monday", b"calamari-before-upgrade"])
def test_a_users_snapshot_that_was_being_copied_is_renamed(name):
    history, pool = history_with(of_user(name)), Pool()
    assert copy_rollback.is_needed(history)
    copy_rollback.prepare(history, pool, pool)
    assert [*pool.written.values()] == [of_user(b"calamari-incomplete-" + name)]


@pytest.mark.parametrize("name", [b"drill-1", b"interrupted-20270104", b"incomplete-monday"])
def test_calamaris_own_snapshots_keep_their_names(name):
    assert not copy_rollback.is_needed(history_with(of_user(b"calamari-" + name)))


@pytest.mark.parametrize("at", [0, -10], ids=["snapshot", "namespace"])
def test_an_entry_of_a_later_version_is_read_but_never_rewritten(at):
    entry = bytearray(of_user(b"monday"))
    entry[at] += 1  # it still says that older versions can read it
    history, pool = history_with(bytes(entry)), Pool()
    assert [snapshot.name for snapshot in history.user_snapshots] == [b"monday"]
    with pytest.raises(OSError, match="a later version"):
        copy_rollback.prepare(history, pool, pool)
    assert not pool.written
