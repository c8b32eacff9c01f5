"""The trash shows why the manager cannot remove an image."""

from __future__ import annotations

from types import SimpleNamespace

import pytest

from cthulhu.cluster.query_cache import QueryCache
from cthulhu.errors import NoReply
from cthulhu.storage.rbd import tasks

ERROR = "[errno 39] RBD image has snapshots"


def view_with(reply):
    cache, asked = QueryCache(lambda: None), []

    def ask(commands, _timeout):
        asked.append(commands)
        if isinstance(reply, Exception):
            raise reply
        return [reply]

    return SimpleNamespace(name="a", cache=lambda _: cache, ask=ask, asked=asked)


def task(action, image_id, namespace="", **more):
    refs = {"action": action, "pool_name": "a/b", "pool_namespace": namespace, "image_id": image_id}
    return {"refs": refs, **more}


def test_only_removals_from_the_trash_that_have_failed_count():
    listed = [
        task("trash remove", "1", retry_message=ERROR),
        task("trash remove", "2", "shop", retry_message=ERROR),
        task("trash remove", "3", in_progress=True),
        task("flatten", "4", retry_message=ERROR),
    ]
    assert tasks.failing(view_with(listed)) == {"a%2Fb/1": ERROR, "a%2Fb/shop/2": ERROR}


@pytest.mark.parametrize("reply", [NoReply("No manager answers"), "odd"])
def test_a_manager_that_does_not_answer_is_not_asked_again_at_once(reply):
    view = view_with(reply)
    assert tasks.failing(view) == tasks.failing(view) == {}
    assert len(view.asked) == 1


@pytest.mark.slow
@pytest.mark.rotating("ceph20")
def test_the_row_of_an_image_has_the_error_of_its_task(images):
    if images.ceph.command("mon dump")["min_mon_release"] == 18:
        pytest.xfail("With Python 3.13, its manager crashes when librbd reports progress")
    calamari, ids = images.calamari, {}
    for name in ("stuck", "other"):
        spec = images.create(name)
        ids[name] = f"{images.pool}/{images.rbd('info', spec, '--format=json')['id']}"
        images.rbd("snap", "create", f"{spec}@kept")
        images.rbd("trash", "move", spec)
    images.ceph.ceph("rbd", "task", "add", "trash", "remove", ids["stuck"])
    error = calamari.wait_for(
        lambda: images.rows("rbd_trash").get(ids["stuck"], {}).get("purge_error"), 90
    )
    assert "snapshots" in error
    assert images.get("rbd_trash", ids["stuck"])["purge_error"] == error
    assert images.shown(ids["other"], "rbd_trash")["purge_error"] is None
    assert error in calamari.server.ctl("rbd", "trash", "list", "--cluster", calamari.fsid).stdout
    images.done(images.command("rbd_trash", ids["stuck"], "purge", snapshots=True))
