"""Graphs of RBD images, and the bound on their series."""

from __future__ import annotations

import os
import time
from pathlib import Path

import pytest
from django.test import Client

from calamari_agent.protocol.rbd_load import component_of
from calamari_agent.protocol.rbd_spec import Spec
from cthulhu.metrics.storage_classes import class_of, storage_classes
from cthulhu.monitoring.archiving import image_series
from tests.fixtures.web.fake_cthulhu import FSID
from tests.fixtures.web.metrics_world import write

from .test_metrics_api import METRICS, _store, get, store

pytestmark = pytest.mark.usefixtures("web_in_process")

__all__ = ["_store", "store"]  # the fixtures

SERIES = f"ceph.rbd.{FSID}"


def test_the_ten_images_with_the_most_io_in_the_range_are_drawn(
    reader: Client, store: Path
) -> None:
    for n in range(12):
        write(store, f"{SERIES}.{component_of(Spec('rbd', '', f'vm.{n} é'))}.ops", [n] * 20)
    write(store, f"{SERIES}.rbd__peak.ops", [30])
    found = get(reader, f"{METRICS}/cluster_rbd_ops?from=-1h")
    legends = [line["legend"] for line in found["series"]]
    assert legends == [f"rbd/vm.{n} é" for n in range(11, 1, -1)]
    earlier = get(reader, f"{METRICS}/cluster_rbd_ops?from=-3h&until=-2h")
    assert (earlier["state"], earlier["series"]) == ("no_data", [])


def test_an_image_with_a_comma_is_percent_encoded_in_a_batch(reader: Client, store: Path) -> None:
    write(store, f"{SERIES}.{component_of(Spec('rbd', 'ns', 'a, b'))}.write_ops", [5])
    [part] = get(reader, f"{METRICS}/batch?graphs=rbd_image_ops:rbd/ns/a%252C%2520b")["graphs"]
    assert part["object"] == "rbd/ns/a%2C%20b"
    assert [line["legend"] for line in part["data"]["series"]] == ["write"]


def test_an_id_matches_no_other_image(reader: Client, store: Path) -> None:
    write(store, f"{SERIES}.rbd__vm.write_ops", [5])
    assert get(reader, f"{METRICS}/rbd_image_ops?object=rbd/*")["state"] == "no_data"
    for wrong in ("vm", "rbd//vm", "a/b/c/d"):
        assert get(reader, f"{METRICS}/rbd_image_ops?object={wrong}", 404)["code"] == "not_found"


def test_only_the_images_that_were_busy_last_keep_their_series(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(image_series, "MAX_IMAGES", 2)
    image_series.prune(tmp_path)
    for name, age in {"a.x": 1, "a.y": 3, "a.z": 2, "b.y": 3}.items():
        written = time.time() - age
        write(tmp_path, f"ceph.rbd.{name}.ops", [1])
        os.utime(tmp_path.joinpath("ceph/rbd", *name.split("."), "ops.wsp"), (written, written))
    image_series.prune(tmp_path)
    left = {".".join(path.parts[-2:]) for path in tmp_path.glob("ceph/rbd/*/*")}
    assert left == {"a.x", "a.z", "b.y"}
    assert class_of(storage_classes(60), f"{SERIES}.rbd__vm.ops").file_bytes == 25_384


def test_the_series_of_an_image_are_deleted_when_they_have_no_point_left(tmp_path: Path) -> None:
    for name, days in {"a.recent": 6.9, "a.old": 7.1, "b.old": 7.1}.items():
        write(tmp_path, f"ceph.rbd.{name}.ops", [1])
        written = time.time() - days * 86400
        os.utime(tmp_path.joinpath("ceph/rbd", *name.split("."), "ops.wsp"), (written, written))
    (tmp_path / "ceph/rbd/a/being_created").mkdir()
    image_series.prune(tmp_path)
    left = {path.name for path in (tmp_path / "ceph/rbd").rglob("*/")}
    assert left == {"a", "recent", "being_created"}
