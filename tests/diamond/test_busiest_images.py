"""The series of the busiest images: which are collected, and how they are named."""

from __future__ import annotations

import json
import random
import re
import threading
from pathlib import Path
from typing import Any

import pytest

from calamari_agent.protocol.rbd_load import RATES, component_of, id_of_component, images_of
from calamari_agent.protocol.rbd_spec import Spec
from calamari_diamond import config, images
from calamari_diamond.runner import Runner


def reply(place: str, figures: dict[str, list[float]]) -> dict[str, Any]:
    stats = [{f"0/{name}": values} for name, values in figures.items()]
    return {"stat_descriptors": RATES, "pool_descriptors": {"0": place}, "stats": stats}


class Client:
    def __init__(self, application: str) -> None:
        self.application = application
        self.asked: list[str] = []
        self.reminders = threading.Semaphore(0)
        self.thread = threading.current_thread()

    def json(self, prefix: str, **_: Any) -> Any:
        self.asked.append(prefix)
        return {"one": {self.application: {}}}

    def raw(self, request: Any, target: Any) -> tuple[int, bytes, str]:
        self.asked.append(request["prefix"])
        if threading.current_thread() is not self.thread:
            self.reminders.release()
        return 0, json.dumps(reply("one", {"vm": [1, 2, 30, 40]})).encode(), ""


def test_without_rbd_pools_nothing_is_asked_until_the_osd_map_changes() -> None:
    client: Any = Client("cephfs")
    busiest = images.BusiestImages(60)
    for _ in range(3):
        assert busiest.points(client, {"osdmap": {"epoch": 7}}) == []
    assert client.asked == ["osd pool application get"]
    client.application = "rbd"
    points = dict(busiest.points(client, {"osdmap": {"epoch": 8}}))
    busiest.stop()
    assert (points["one__vm.ops"], points["one__vm.bytes"], len(points)) == (3, 70, 6)


@pytest.mark.parametrize(("interval", "reminders"), [(1, 0), (2, 1), (10, 9)])
def test_the_manager_is_kept_counting_until_the_next_interval(
    monkeypatch: pytest.MonkeyPatch, interval: int, reminders: int
) -> None:
    monkeypatch.setattr(images, "REMIND_EVERY", 0.001)
    client: Any = Client("rbd")
    busiest = images.BusiestImages(interval / 1000)
    busiest.points(client, {"osdmap": {"epoch": 1}})
    assert all(client.reminders.acquire(timeout=10) for _ in range(reminders))
    assert not client.reminders.acquire(timeout=0.02)
    busiest.stop()


def test_ten_images_by_operations_and_ten_by_bytes_are_sent() -> None:
    found = images_of([reply("p", {f"i{n}": [n, 0, 0, 100 - n] for n in range(64)})], ["p"])
    sent = {name.split(".")[0] for name, _ in images.top_points(found)}
    assert sent == {f"p__i{n}" for n in (*range(10), *range(54, 64))}


def test_a_slash_in_a_pool_s_name_is_not_taken_for_a_namespace() -> None:
    replies = [reply(place, {"x/y": [1, 1, 1, 1]}) for place in ("a/b", "a/c", "a/b/c")]
    ids = [str(image) for image in images_of(replies, ["a", "a/b"])]
    assert ids == ["a%2Fb/x%2Fy", "a/c/x%2Fy", "a%2Fb/c/x%2Fy"]


@pytest.mark.thorough
def test_every_image_has_a_series_name_of_its_own_that_tells_its_id() -> None:
    chance = random.Random(28)
    letters = ["a", "x", "2", "F", "_", "-", ".", " ", "/", "%", "@", "*", "\n", "é", "磁"]

    def word(least: int) -> str:
        return "".join(chance.choices(letters, k=chance.randint(least, chance.choice([2, 60]))))

    made = {Spec(word(1), word(0), word(1)) for _ in range(2000)}
    assert len({component_of(image) for image in made}) == len(made)
    for image in made:
        assert Spec.of_image(str(image)) == image
        assert re.fullmatch(r"[A-Za-z0-9_-]{1,200}", component_of(image))
        told = id_of_component(component_of(image))
        assert told == str(image) or (told[-1] == "…" and str(image).startswith(told[:-1]))


@pytest.mark.parametrize("wanted", [True, False])
@pytest.mark.thorough
def test_the_operator_can_switch_the_collection_off(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, wanted: bool
) -> None:
    arguments = ["config", f"--dir={tmp_path}", f"--spool-dir={tmp_path}/spool", "--fqdn=a"]
    monkeypatch.setattr("sys.argv", arguments + ([] if wanted else ["--no-rbd-images"]))
    assert config.main() == 0
    lanes = {lane.name: lane for lane in Runner(tmp_path / "diamond.conf").lanes}
    assert lanes["CephClusterCollector"]._collectors[0]._watch._rbd_images is wanted
