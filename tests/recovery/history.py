"""A random history of commands on two real clusters, with a log of each acknowledged write.

It judges by the images' content alone. A write must be in each image that becomes primary, unless a
risk was accepted whose time of loss covers it. Even then, some image must still have it at the end.
"""

from __future__ import annotations

import random
import time
from collections import Counter
from contextlib import ExitStack
from dataclasses import dataclass, field
from datetime import datetime
from itertools import count

from calamari_demo.api_client import ApiClient
from tests.fixtures.mirrored_images import client_of
from tests.fixtures.two_sites import POOL

from .plans import Plan

OPERATION_SECONDS = 45


@dataclass
class Image:
    spec: str
    leader: str
    """The site that was promoted last."""
    primary_in: set[str]
    required: dict[int, float] = field(default_factory=dict)
    """The writes that the next primary must have, with the time of their acknowledgement."""
    written: set[int] = field(default_factory=set)
    may_lose_since: dict[str, float] = field(default_factory=dict)
    """By the site whose promotion was accepted with that loss."""


def specs_of(seed: int) -> list[str]:
    return [f"{POOL}/seed-{seed}/{name}" for name in ("a", "b")]


def epoch(text: str | None) -> float:
    return datetime.fromisoformat(text).timestamp() if text else 0.0


class History:
    def __init__(self, seed, berlin, munich):
        self.seed, self.chance, self.counts = seed, random.Random(seed), Counter()
        self.sites = {site.name: site for site in (berlin, munich)}
        self.api = ApiClient(berlin.server.url, 150)
        self.api.cookies = dict(berlin.server.admin.cookies)
        self.plan = Plan.create(berlin, munich, f"seed-{seed}", namespaces=[f"{POOL}/seed-{seed}"])
        self.images = [Image(spec, "berlin", {"berlin"}) for spec in specs_of(seed)]
        self.clients, self._numbers = {}, count(1)

    def say(self, *words):
        print(time.strftime("%X"), f"[{self.seed}]", *words, flush=True)

    def with_clients(self, alive, action):
        with ExitStack() as stack:
            self.clients = {
                name: stack.enter_context(client_of(self.sites[name])) for name in alive
            }
            action()

    def take_steps(self, steps=2):
        actions = [self.promote, self.move] * 3 + [self.demote, self.resync] * 2
        if (operation := self._operation()) and not operation["ended_at"]:
            actions += [self.cancel] * 4
        for _ in range(steps):
            self.write()
            self.chance.choice(actions)()
        self.write()

    # What is true

    def records(self, name, spec):
        return set(self.clients[name].attempt("records", [spec]).get(spec, ()))

    def observe(self):
        for image in self.images:
            for name, client in self.clients.items():
                is_primary = client.attempt("is_primary", [image.spec]).get(image.spec)
                if is_primary and name not in image.primary_in:
                    self._judge_promotion(image, name)
                image.primary_in.discard(name)
                image.primary_in.update([name] if is_primary else [])

    def _judge_promotion(self, image, name):
        missing = image.required.keys() - self.records(name, image.spec)
        since = image.may_lose_since.pop(name, None)
        self.say(image.spec, "is primary in", name, "and lacks", missing, "shown:", since)
        self.counts["promotions"] += 1
        if missing:
            assert since is not None, f"{image.spec} in {name} lacks {missing} without a risk"
            oldest = min(image.required[number] for number in missing)
            assert oldest >= since, f"{image.spec} has lost more than was shown"
            self.counts["promotions with a loss"] += 1
        self._give_up(image, missing, name)

    def _give_up(self, image, missing, leader):
        image.leader = leader
        image.required = {key: when for key, when in image.required.items() if key not in missing}

    def write(self):
        self.observe()
        for image in self.images:
            for name in sorted(image.primary_in & self.clients.keys()):
                number, client = next(self._numbers), self.clients[name]
                for when in client.attempt("write", [image.spec], number).values():
                    self.counts["writes"] += 1
                    image.written.add(number)
                    if name == image.leader:
                        image.required[number] = when
                if self.chance.random() < 0.3:  # as a schedule would
                    client.attempt("snapshot", [image.spec])

    # Commands

    def _post(self, path, body, accepts=None):
        """Send a command, and perhaps again with the risks of its refusal. Return the reply and those."""
        reply = self.api.post(path, body)
        risks = reply.json().get("risks", []) if reply.status_code == 409 else []
        codes = {risk["code"] for risk in risks}
        if "data_lost" in codes:  # no write may be lost for good
            accepts = False
        if risks and (self.chance.random() < 0.5 if accepts is None else accepts):
            entries = [entry for risk in risks for entry in risk["accept"]]
            reply = self.api.post(path, body | {"accept_risks": entries})
        self.say(path.rpartition("rbd_image")[2], body, codes, reply.status_code, reply.text[:300])
        assert reply.status_code < 500 or reply.status_code in (503, 504), reply
        self.counts["refusals"] += reply.status_code >= 400
        return reply, codes

    def _command(self, verb, image=None, name=None, accepts=None):
        image = image or self.chance.choice(self.images)
        site = self.sites[name or self.chance.choice([*self.clients])]
        path = site.path(f"rbd_image/{image.spec}")
        loss = self.api.get(f"{path}/mirror_loss").json() if verb == "promote" else {}
        self.say(verb, "in", site.name)
        reply, codes = self._post(f"{path}/command/{verb}", {}, accepts)
        if reply.status_code != 202:
            return
        self.counts[verb] += 1
        if verb == "promote" and "writes_lost" in codes:
            image.may_lose_since[site.name] = epoch(loss.get("copy_time"))
        if verb == "resync":
            self._judge_resync(image, site.name, codes)
        request = f"request/{reply.json()['request_id']}"
        has_run = lambda: self.api.get(request).json()["phase"] not in ("new", "submitted")  # noqa: E731
        site.server.wait_for(has_run, 180, 0.5, why=request)
        self.say(self.api.get(request).json()["status"])

    def _judge_resync(self, image, name, codes):
        """Note that the other side leads from now on. Without a risk, that must have lost nothing."""
        (other,) = self.sites.keys() - {name}
        if image.leader == name and codes & {"discards_newest", "no_primary", "cannot_check"}:
            kept = self.records(other, image.spec) if other in self.clients else set()
            self._give_up(image, image.required.keys() - kept, other)

    def promote(self):
        self._command("promote")

    def demote(self):
        self._command("demote")

    def resync(self):
        self._command("resync")

    def move(self, kind=None, to=None, accepts=None, seconds=None):
        kinds = ["switch", "failback", "failover"] if len(self.clients) == 2 else ["failover"] * 3
        kind = kind or self.chance.choice([*kinds, "switch"])
        body = {"to": to or self.chance.choice([*self.clients])}
        if to is None and self.chance.random() < 0.3:
            body["images"] = [self.chance.choice(self.images).spec]
        reply, codes = self._post(f"recovery_plan/{self.plan.name}/{kind}", body, accepts)
        if reply.status_code != 201:
            return None
        self.counts[kind] += 1
        steps = {step["id"]: step for step in reply.json()["images"]}
        for image in self.images:
            step = steps.get(image.spec)
            if step and "writes_lost" in codes and "may be lost" in step["status"]:
                image.may_lose_since[body["to"]] = epoch(step["lost_since"])
            if step and step["stage"] == "resyncing":
                self._judge_resync(image, body["to"], codes)
        # One that is still running meets the next failure
        deadline = time.monotonic() + (seconds or self.chance.choice([2, OPERATION_SECONDS]))
        while (row := self._operation())["ended_at"] is None and time.monotonic() < deadline:
            time.sleep(1)
            self.observe()
        self.say(row["state"], row["status"])
        return row

    def _operation(self):
        return self.api.get(f"recovery_plan/{self.plan.name}").json()["operation"]

    def promote_all(self):
        """Promote each image in the only site that is left, and accept every risk."""
        (name,) = self.clients
        for image in self.images:
            if image.leader != name:
                self._command("promote", image, name, accepts=True)
        self.observe()

    def cancel(self):
        self._post(f"recovery_plan/{self.plan.name}/cancel", {})

    def finish(self):
        """With both sites and daemons back, a failback must move each image without a loss."""
        for _ in range(2):
            self.cancel()
            time.sleep(5)
        self.write()
        for image in self.images:
            self.sites["berlin"].server.wait_for(lambda image=image: self._leads(image), 240, 3)
        moves = {
            name: [image for image in self.images if image.leader != name] for name in self.sites
        }
        for name, images in moves.items():
            if images:
                self._fail_back(name, [image.spec for image in images])
            self.observe()
            for image in images:
                assert image.primary_in == {name}
                assert image.required.keys() <= self.records(name, image.spec)
                assert image.written <= self._all_records(image.spec)

    def _fail_back(self, name, specs):
        """The manager may not list the daemon yet that has just been started."""
        path, body = f"recovery_plan/{self.plan.name}/failback", {"to": name, "images": specs}
        body["accept_risks"] = ["no_mirroring"]
        for _ in range(5):
            if (reply := self.api.post(path, body)).status_code != 503:
                break
        assert reply.status_code == 201, reply
        self.plan.server.wait_for(lambda: self._operation()["ended_at"], 600, 2, why=path)

    def _leads(self, image):
        """Promote the side that was promoted last, or else the other, and return whether one is primary."""
        self.observe()
        for name in (image.leader, *self.sites.keys() - {image.leader}):
            if image.leader not in image.primary_in:
                self._command("promote", image, name, accepts=True)
                self.observe()
        return image.leader in image.primary_in

    def _all_records(self, spec):
        namespace, _, own = spec.rpartition("/")
        found = set()
        for name, site in self.sites.items():
            for image in site.rbd_json("ls", namespace):
                if image == own or image.endswith(f"Z-{own}"):
                    found |= self.records(name, f"{namespace}/{image}")
        return found
