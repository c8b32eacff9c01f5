"""One seeded loss of a site, with its failover and failback. It judges by the images' content alone."""

from __future__ import annotations

import json
import os
import random
import signal
import subprocess
import time
from collections import Counter
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field
from pathlib import Path

import psutil

from calamari_agent.protocol.connections import CLIENT_PYTHON
from calamari_agent.protocol.rbd_copy_content import INCOMPLETE, KEPT
from calamari_demo import processes
from tests.fixtures.two_sites import POOL

from .history import epoch

MIB = 24
KILL_STEPS = "begun", "prepared", "orphan", "promoted"


class Client:
    def __init__(self, site) -> None:
        python = os.environ.get(CLIENT_PYTHON, "/usr/bin/python3")
        program = Path(__file__).with_name("logging_writer.py").read_text()
        argv = [python, "-I", "-c", program, str(site.ceph.conf), POOL]
        self._process = subprocess.Popen(
            argv, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True
        )

    def attempt(self, verb, name, argument=None):
        print(json.dumps([verb, name, argument]), file=self._process.stdin, flush=True)
        return json.loads(self._process.stdout.readline())

    def __call__(self, verb, name, argument=None):
        answer = self.attempt(verb, name, argument)
        assert "error" not in answer, (verb, name, answer)
        return answer["result"]

    def mirror_snapshots(self, name):
        return [it for it in self.attempt("snapshots", name).get("result", []) if it["is_mirror"]]

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self._process.kill()
        self._process.communicate()


@dataclass
class Image:
    name: str
    copies_before: int
    """How many copies are complete before the one that the loss may interrupt."""
    has_object_map: bool = True
    new_mib: int | None = None
    has_user_snapshot: bool = False
    is_resized_first: bool = False
    """The resize comes before the user's snapshot, and not after it."""
    ends_demoted: bool = False
    states: dict[int, dict] = field(default_factory=dict)
    """The primary's content at each mirror snapshot, by its id."""
    acknowledged: list[float] = field(default_factory=list)
    last_complete: int | None = None
    is_interrupted: bool = False

    @property
    def spec(self):
        return f"{POOL}/{self.name}"

    @property
    def keeps_both(self):
        """The data of a user's snapshot overwrites the last complete copy."""
        return self.is_interrupted and self.has_user_snapshot


def images_of(seed):
    chance = random.Random(seed)
    return [
        Image(
            f"seed-{seed}-{number}",
            copies_before,
            has_object_map=chance.random() < 0.75,
            new_mib=chance.choice([None, None, 10, 40]) if copies_before else None,
            has_user_snapshot=copies_before > 0 and chance.random() < 0.15,
        )
        for number, copies_before in enumerate([0, 1, 2, chance.choice([1, 2, 3])])
    ]


class SiteLoss:
    def __init__(self, seed, plan, images=None):
        self.seed, self.plan, self.server = seed, plan, plan.server
        self.chance, self.counts = random.Random(seed), Counter()
        self.images = images or images_of(seed)
        self.promoted = []

    def say(self, *words):
        print(time.strftime("%X"), f"[{self.seed}]", *words, flush=True)

    def run(self):
        with Client(self.plan.munich) as self.munich:
            # Of five losses, one waits for a first copy to begin, and one for all copies to end
            being_copied = {3: self.images[:1], 4: []}.get(self.seed % 5, self.images[-1:])
            self.lose(being_copied, objects=self.chance.choice([0, 2, 4, 8]))
            self.fail_over(KILL_STEPS[self.seed % len(KILL_STEPS)])
            self.fail_back()
        return self.counts

    # The loss

    def lose(self, being_copied, objects):
        """Kill berlin when the last copy of these images has got so far. Without any, kill it at rest."""
        with Client(self.plan.berlin) as berlin:
            for image in self.images:
                given = {"mib": MIB, "has_object_map": image.has_object_map, "seed": image.name}
                berlin("create", image.name, given)
            for number in range(max(image.copies_before for image in self.images)):
                due = [image for image in self.images if image.copies_before > number]
                self._take_snapshots(berlin, due)
                self._wait_for_copies(due)
                self.plan.check()
            self._change_again(berlin)
            # A stalled disk in munich makes all copies begin together, and a slow one makes them last
            with self._stalled_munich():
                self._take_snapshots(berlin, self.images)
                for name, value in (("duration", "0.02"), ("probability", "1")):
                    option = f"osd_debug_inject_dispatch_delay_{name}"
                    self.plan.berlin.ceph.ceph("tell", "osd.0", "config", "set", option, value)
            osd = processes.pid_of(self.plan.berlin.ceph.directory, "osd.0")
            if being_copied:
                self.server.wait_for(lambda: self._have_begun(being_copied, objects), 120, 0.005)
            else:
                self._wait_for_copies(self.images)
            os.kill(osd, signal.SIGKILL)
            self.plan.berlin.lose()
            for image in self.images:
                image.acknowledged = berlin("log", image.name)
        time.sleep(2)  # rbd-mirror writes what it has read
        self._note_copies()

    def _change_again(self, berlin):
        for image in self.images:
            if image.is_resized_first:
                berlin("resize", image.name, image.new_mib)
            if image.has_user_snapshot:
                berlin("fill", image.name)
                berlin("user_snapshot", image.name, "backup")
            if image.new_mib and not image.is_resized_first:
                berlin("resize", image.name, image.new_mib)

    def _take_snapshots(self, berlin, images):
        for image in images:
            berlin("fill", image.name)
        contents = [berlin("hold", image.name) for image in images]
        for image, content in zip(images, contents, strict=True):
            is_last = len(image.states) == image.copies_before
            verb = "demote" if image.ends_demoted and is_last else "take_snapshot"
            image.states[berlin(verb, image.name, not image.states)] = content

    @contextmanager
    def _stalled_munich(self):
        osd = processes.pid_of(self.plan.munich.ceph.directory, "osd.0")
        os.kill(osd, signal.SIGSTOP)
        try:
            yield
        finally:
            os.kill(osd, signal.SIGCONT)

    def _has_copy(self, image):
        found = self.munich.mirror_snapshots(image.name)
        return any(it["complete"] and it["primary_snap_id"] == max(image.states) for it in found)

    def _wait_for_copies(self, images):
        self.server.wait_for(lambda: all(map(self._has_copy, images)), 180, 0.5, why="the copies")
        for image in images:
            copied = self.munich("content", image.name)
            assert copied == image.states[max(image.states)], f"Ceph has damaged {image.name}"

    def _have_begun(self, images, objects):
        progress = [
            it["last_copied_object_number"]
            for image in images
            for it in self.munich.mirror_snapshots(image.name)
            if it["primary_snap_id"] == max(image.states)
        ]
        return len(progress) == len(images) and max(progress) >= objects

    def _note_copies(self):
        for image in self.images:
            found = self.munich.mirror_snapshots(image.name)
            complete = [it["primary_snap_id"] for it in found if it["complete"]]
            image.last_complete = max(complete, default=None)
            image.is_interrupted = bool(found) and not found[-1]["complete"]
            if image.is_interrupted:
                self.counts[f"interrupted in copy {min(image.copies_before + 1, 3)}"] += 1
                self.counts["half written"] += self.munich("is_half_written", image.name)
                self.counts["interrupted after a resize"] += bool(image.new_mib)
        self.counts["losses"] = 1
        is_in_the_middle = any(image.is_interrupted for image in self.images)
        self.counts["losses in the middle of a copy"] = int(is_in_the_middle)

    # The failover

    def fail_over(self, kill_at):
        preview = self.server.wait_for(self._preview_without_berlin, 120, 1)
        steps = {step["id"]: step for step in preview["images"]}
        for image in self.images:
            step = steps.get(image.spec, {"stage": "skipped", "status": "Nobody has seen it"})
            self.say(image.name, "interrupted:", image.is_interrupted, step["status"])
            has_nothing = image.keeps_both and image.copies_before == 1
            if image.last_complete is None or has_nothing:
                assert step["stage"] == "skipped", step
                is_listed = self.munich.mirror_snapshots(image.name)
                assert image.spec in str(preview["risks"]) or not is_listed
                self.counts["images without a complete copy"] += 1
            else:
                assert step["stage"] == "promoting", step
                self.promoted.append(image)
        accepted = [entry for risk in preview["risks"] for entry in risk["accept"]]
        started = self.plan.start("failover", accept_risks=accepted)
        announced = {step["id"]: epoch(step["lost_since"]) for step in started["images"]}
        if kill_at and self.promoted:
            self._kill_at(kill_at)
        row = self.plan.wait_for_end(started)
        assert row["state"] == "complete", row
        for image in self.images:
            if image in self.promoted:
                step = next(step for step in row["images"] if step["id"] == image.spec)
                assert epoch(step["lost_since"]) == announced[image.spec]
                self.judge(image, announced[image.spec], step)
            elif self.munich.mirror_snapshots(image.name):
                assert self.munich("content_if_writable", image.name) is None

    def _preview_without_berlin(self):
        reply = self.plan.post("preview", kind="failover", to="munich")
        return reply.status_code == 200 and reply.json()

    def _kill_at(self, step):
        """Kill cthulhu and the program that promotes, as soon as an image has reached this step."""
        watched = sorted(self.promoted, key=lambda image: not image.is_interrupted)[0]

        def is_reached():
            found = self.munich.mirror_snapshots(watched.name)
            is_prepared = any(".calamari." in it["name"] for it in found)
            has_orphan = any(it["complete"] and not it["primary_mirror_uuid"] for it in found)
            reached = {"begun": True, "prepared": is_prepared or has_orphan, "orphan": has_orphan}
            return reached.get(step) or any(it["state"] == 0 for it in found)

        workers = self._workers()
        deadline = time.monotonic() + 120
        while not is_reached():
            assert time.monotonic() < deadline, f"The promotion has not reached the step {step}"
            workers = [worker for worker in workers if worker.is_running()] or self._workers()
        for worker in workers:
            with suppress(psutil.Error):
                worker.kill()
                self.counts["kills of the agent's program"] += 1
        self.server.restart("cthulhu", 9)
        self.counts[f"kills at {step}"] += 1
        for image in self.promoted:
            if found := self.munich("content_if_writable", image.name):
                assert found in image.states.values(), f"{image.name} could be written too early"

    def _workers(self):
        """Return the programs with which this server's agent has images open."""
        found = []
        for process in processes.find(self.server.server.directory):
            with suppress(psutil.Error):
                worker = psutil.Process(process.pid)
                if "copy_rollback" in "".join(worker.cmdline()):
                    found.append(worker)
        return found

    def judge(self, image, announced, step):
        found = self.munich("content_if_writable", image.name)
        assert found in image.states.values(), f"{image.name} equals no mirror snapshot"
        promised = sum(moment < announced for moment in image.acknowledged)
        self.say(image.name, f"has {found['writes']} writes, of which {promised} were promised")
        assert found["writes"] >= promised
        # A kill can prevent its rebuild, which only makes the image slower
        is_killed = self.counts["kills of the agent's program"]
        assert is_killed or self.munich("has_valid_object_map", image.name)
        names = [it["name"] for it in self.munich("snapshots", image.name)]
        kept = [name for name in names if name.startswith(KEPT)]
        assert bool(kept) == image.keeps_both
        is_up_to_date = image.last_complete == max(image.states)
        assert ("backup" in names) == (image.has_user_snapshot and is_up_to_date)
        assert f"{INCOMPLETE}backup" in names or not image.keeps_both
        if kept:
            assert kept[0] in step["status"]
            assert self.munich("content", image.name, kept[0])["writes"] > found["writes"]
            self.counts["images with both states"] += 1
        else:
            assert found == image.states[image.last_complete]
        self.counts["promoted images"] += 1
        self.counts["with an announced time"] += bool(announced)

    # The failback

    def fail_back(self):
        berlin, munich = self.plan.berlin, self.plan.munich
        for image in self.promoted:
            self.munich("write", image.name, "written in munich")
        wanted = [self.munich("content", image.name) for image in self.promoted]
        berlin.come_back()
        berlin.start_mirror()
        munich.start_mirror()  # by itself, it would take minutes to connect again
        self.server.wait_for(self._is_failback_safe, 240, 2, why="a safe failback")
        started = self.plan.start("failback", to="berlin", accept_risks=["left_behind"])
        time.sleep(self.chance.uniform(0, 40))
        self.say("killed at", self.plan.operation(started["id"])["status"])
        self.server.restart("cthulhu", 9)
        row = self.plan.wait_for_end(started, 600)
        assert row["state"] == "complete", row
        with Client(berlin) as client:
            for image, content in zip(self.promoted, wanted, strict=True):
                found = client("content_if_writable", image.name)
                assert found == content, f"{image} has {found} in berlin instead of {content}"
            assert [self.munich("content", it.name) for it in self.promoted] == wanted
            assert all(client("has_valid_object_map", it.name) for it in self.promoted)
            self.counts["failbacks"] = 1
            self._remove_all(berlin, client)
        self._remove_all(munich, self.munich)
        excluded = [*self.plan.get()["excluded"], f"{POOL}/seed-{self.seed}-*"]
        reply = self.server.admin.patch(f"recovery_plan/{self.plan.name}", {"excluded": excluded})
        assert reply.status_code == 200, reply

    def _remove_all(self, site, client):
        """Free the space. rbd-mirror can keep the rest of a first copy open, which does no harm."""

        def is_empty():
            names = site.rbd("ls", POOL).decode().split()
            for name in names:
                client.attempt("remove", name)
            return not names

        processes.wait_until(is_empty, 45, 1)

    def _is_failback_safe(self):
        reply = self.plan.post("preview", kind="failback", to="berlin")
        risks = reply.json().get("risks", ())
        return reply.status_code == 200 and {risk["code"] for risk in risks} <= {"left_behind"}
