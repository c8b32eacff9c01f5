"""A random history on real Ceph: a hard situation, random actions, and then a real stop."""

from __future__ import annotations

import time
from itertools import combinations

from tests.fixtures.seeds import seeded

from .history import WEAKER_POOL
from .real_ceph import DOMAINS, HOST_OF_OSD, HOSTS, PGS_PER_POOL, POOLS, RACK_OF_HOST, say, within
from .real_operator import Operator, Watcher

VERDICT_DELAY_SECONDS = 15
"""A verdict may be wrong for this long after something that Calamari was not asked about."""
FLAG_EXPIRY_SECONDS = 15
MIN_DOWN_SECONDS = 8
"""This is long enough for a false alert."""
OSDS = range(len(HOST_OF_OSD))


class History:
    def __init__(self, stack, ceph, seed, backup_file):
        self.ceph = ceph
        self.seed = seed
        self.backup_file = backup_file
        self.chance = seeded(seed)
        self.operator = Operator(stack)
        self.watcher = Watcher(stack)
        self.counts = self.operator.counts
        self.seconds = {}
        self.bucket_ids = ceph.buckets()
        self.surprises = []
        """The kind and the monotonic time of each failure and each change by hand."""
        self.flags_by_hand = set()
        self.also_stops_osds = False
        self.tries_noout = False

    def run(self):
        settings = self.ceph.settings()
        situation = SITUATIONS[self.seed % len(SITUATIONS)]
        actions = [self.reserve, self.change_pool, self.change_crush] * 2
        actions += [self.drain, self.create_pool, self.set_flag, self.pause_briefly]
        actions += [self.operator.kill_cthulhu]
        chosen = self.chance.sample(actions, 3)
        if self.seed >= len(SITUATIONS):  # in its first history, no failure hides a situation
            surprise = self.chance.choice([self.fail, self.change_by_hand])
            chosen.insert(self.chance.randrange(3), surprise)
        with self.watcher.watching():
            say("seed", self.seed, situation.__name__)
            situation(self)
            for action in chosen:
                say(action.__name__)
                action()
                self.counts[action.__name__] += 1
                time.sleep(self.chance.choice([0, 0, 1]))
            self.use_grants()
            self.finish()
        self.measure()
        for name, value in self.ceph.settings().items():
            if value != settings[name]:
                events = self.operator.get("event?page_size=60")["results"]
                say(*(f"\n{event['when']} {event['message']}" for event in reversed(events)))
                raise AssertionError(f"{name}: {settings[name]} before, and {value} now")
        assert not self.counts["false alerts"]
        assert not self.counts["late verdicts"]

    # What must hold

    def use_grants(self):
        """Stop all hosts that are called safe."""
        self.operator.wait_for_decisions()
        for _, moment in self.surprises:
            time.sleep(max(0, moment + VERDICT_DELAY_SECONDS - time.monotonic()))
        for _ in range(4):
            pgs = self.ceph.pgs()
            inactive = self.ceph.hanging(pgs, 8)
            verdicts = self.operator.check_grants()
            if "unknown" not in verdicts.values():
                break
            time.sleep(2)
        self.counts.update(f"last verdict {state}" for state in verdicts.values())
        self.counts["not granted"] = len(self.operator.reservations("queued", "preparing"))
        safe = [host for host, state in verdicts.items() if state in ("ok", "warning")]
        hosts = [host for host in safe if self.ceph.running_on(host)]
        daemons = self.ceph.running_on(*hosts)
        others = self.osds_allowed_besides(daemons) if self.also_stops_osds else []
        if not daemons + others:
            return
        is_plain = len(safe) == len(verdicts) and not others and not self.ceph.stopped()
        began = time.monotonic()
        self.reboot(daemons + others, pgs - inactive)
        self.counts[f"stops of {len(hosts)} hosts"] += 1
        self.counts["PGs judged"] += len(pgs - inactive)
        self.counts["PGs inactive before"] += len(inactive)
        if is_plain:
            within(15, lambda: {*self.operator.check_grants().values()} <= {"ok", "warning"})
            self.counts["stops with nothing else down"] += 1
            self.counts["false alerts"] += len([at for at in self.watcher.alerts_at if at > began])
        if not self.surprises and self.chance.random() < 0.2:
            self.operator.release_grants()
            self.counts["releases"] += 1

    def reboot(self, daemons, pgs):
        ceph = self.ceph
        say("stopping", *daemons)
        back_at = time.monotonic() + MIN_DOWN_SECONDS
        hanging = ceph.hanging_during(lambda: ceph.stop(daemons), pgs)
        assert ceph.has_quorum(), daemons
        assert not hanging, self.describe(hanging)
        if self.tries_noout:
            assert ceph.marked_out_soon().isdisjoint(daemons)
            self.counts["tries of noout"] += 1

        def come_back():
            time.sleep(max(0, back_at - time.monotonic()))
            say("starting", *daemons)
            ceph.start(daemons)

        hanging = ceph.hanging_during(come_back, pgs)
        assert not hanging, self.describe(hanging)
        self.seconds["of the slowest write"] = ceph.slowest_write_seconds

    def describe(self, pgs):
        ids = {f"{pool}.{number:x}" for pool, number in pgs}
        stats = [pg for pg in self.ceph.pg_stats() if pg["pgid"] in ids]
        return "\n".join("{pgid} {state} up {up} acting {acting}".format(**pg) for pg in stats)

    def osds_allowed_besides(self, daemons):
        """Return a pair of other OSDs that Calamari allows to stop as well, or else a single one."""
        gone = [*daemons, *self.ceph.stopped()]
        others = [str(osd) for osd in OSDS if f"osd.{osd}" not in gone]
        self.chance.shuffle(others)
        for osds in [*combinations(others, 2), *combinations(others, 1)]:
            if self.operator.get(f"osd/ok_to_stop?ids={','.join(osds)}")["ok_to_stop"]:
                self.counts["ok_to_stop allowed"] += 1
                return [f"osd.{osd}" for osd in osds]
            self.counts["ok_to_stop refused"] += 1
        return []

    def finish(self):
        """End all work. Requests and flags with an expiry must end by themselves."""
        say("finishing")
        self.ceph.start(self.ceph.stopped())
        self.operator.cancel("host_reservation", "movement")
        for flag in self.flags_by_hand:
            self.ceph.command("osd unset", key=flag)
        assert within(90, lambda: not self.operator.work()), self.operator.work()

    def measure(self):
        """Note how soon the verdict and the alert have followed, if they can have only one cause."""
        self.counts["grants that became unsafe"] = len(self.watcher.unsafe_at)
        unsafe_at = min(self.watcher.unsafe_at.values(), default=0)
        causes = [(kind, moment) for kind, moment in self.surprises if moment < unsafe_at]
        if len(causes) == 1:
            kind, moment = causes[0]
            self.seconds[f"from {kind} to the verdict error"] = unsafe_at - moment
            if self.watcher.alerts_at:
                self.seconds[f"from {kind} to the alert"] = self.watcher.alerts_at[0] - moment

    def expect_alert(self):
        """The last surprise has broken a grant, whose verdict must follow without a `check`."""

        def has_followed():
            rows = self.operator.reservations("granted")
            return any(row["verdict"]["state"] in ("error", "unknown") for row in rows)

        _, moment = self.surprises[-1]
        if not within(moment + VERDICT_DELAY_SECONDS - time.monotonic(), has_followed):
            self.counts["late verdicts"] += 1
        assert within(60, lambda: self.watcher.alerts_at), self.operator.work()

    # Through Calamari

    def osd_host(self):
        return self.chance.choice([*RACK_OF_HOST])

    def bucket_of(self, host):
        names = {number: name for name, number in self.ceph.buckets().items()}
        return names[self.bucket_ids[host]]

    def reserve(self):
        self.operator.reserve(*self.chance.sample(HOSTS, 2))

    def drain(self):
        mark_out = self.chance.choice([False, False, True])
        self.operator.move(drain=[self.bucket_of("node4")], mark_out=mark_out)

    def patch_pool(self, name, **change):
        self.operator.change(
            "PATCH", f"pool/{self.ceph.pools()[name]['pool']}", **change, **WEAKER_POOL
        )

    def post_pool(self, name, **more):
        self.operator.change("POST", "pool", name=name, pg_num=PGS_PER_POOL, **more, **WEAKER_POOL)

    def sizes(self):
        size, min_size = self.chance.choice([(3, 1), (3, 2), (3, 3), (2, 1), (2, 2)])
        return {"size": size, "min_size": min_size}

    def change_pool(self):
        if self.chance.random() < 0.5:
            self.patch_pool("replicated", **self.sizes())
        else:
            pool = self.chance.choice(POOLS)
            self.patch_pool(pool, crush_rule=f"{pool}-{self.chance.choice(['host', 'osd'])}")

    def create_pool(self):
        rule = f"replicated-{self.chance.choice(DOMAINS)}"
        self.post_pool("new", crush_rule=rule, **self.sizes())

    def change_crush(self):
        osd = self.chance.choice(OSDS)
        rack = {"type": "rack", "name": self.chance.choice(["rack2", "rack3"])}
        method, path, body = self.chance.choice(
            [
                ("PATCH", f"osd/{osd}", {"in": False}),
                ("PATCH", f"osd/{osd}", {"crush_weight": self.chance.choice([0.003, 0.01])}),
                ("POST", f"crush_node/{self.bucket_ids['node4']}/command/move", {"to": rack}),
            ]
        )
        self.operator.change(method, path, **body)

    def flag_host(self, flag, host, seconds=FLAG_EXPIRY_SECONDS):
        bucket = self.bucket_of(host)
        self.operator.change(
            "POST", "flag", flag=flag, scope="host", target=bucket, expires_in=seconds
        )

    def set_flag(self):
        self.flag_host(self.chance.choice(["noout", "nodown"]), self.osd_host())

    def pause_briefly(self):
        self.operator.set_paused(True)
        self.reserve()
        time.sleep(2)
        self.operator.set_paused(False)

    # Behind Calamari's back

    def fail(self, daemon=None):
        daemon = daemon or self.chance.choice([*(f"osd.{osd}" for osd in OSDS), "mon.a", "mon.c"])
        is_monitor = daemon.startswith("mon.")
        if is_monitor and any(name.startswith("mon.") for name in self.ceph.stopped()):
            return
        say("failure of", daemon)
        if is_monitor:
            self.surprises.append(("a monitor's failure", time.monotonic()))
            self.ceph.cluster.kill_daemon(daemon)
        else:
            self.surprises.append(("an OSD's failure", time.monotonic()))
            self.ceph.stop([daemon])

    def by_hand(self, command, **given):
        say("by hand:", command, given)
        self.ceph.command(command, **given)
        self.surprises.append(("a change by hand", time.monotonic()))
        if command == "osd set":
            self.flags_by_hand.add(given["key"])

    def change_by_hand(self):
        buckets = [self.bucket_of(host) for host in RACK_OF_HOST]
        command, given = self.chance.choice(
            [
                ("osd unset-group", {"who": buckets, "flags": "noout"}),
                ("osd set", {"key": "nodown"}),
                ("osd set", {"key": "norecover"}),
                ("osd out", {"ids": [str(self.chance.choice(OSDS))]}),
                ("osd crush move", {"name": self.bucket_of("node4"), "args": ["rack=rack2"]}),
                ("osd pool set", {"pool": "erasure", "var": "crush_rule", "val": "erasure-osd"}),
            ]
        )
        self.by_hand(command, **given)

    # Situations in which a grant has led to an outage, or has left a flag

    def reserve_while_down(self, host, rival):
        daemons = self.ceph.running_on(host)
        self.ceph.stop(daemons)
        assert within(60, lambda: self.ceph.joined().isdisjoint(daemons))
        self.operator.obtain(host)
        self.ceph.start(daemons)
        self.operator.reserve(rival)

    def osds_are_down_at_the_grant(self):
        self.reserve_while_down(*self.chance.sample(["node4", "node5"], 2))

    def a_monitor_is_down_at_the_grant(self):
        self.reserve_while_down("node3", self.chance.choice(["node1", "node2"]))

    def empty_node4(self):
        self.ceph.command("osd crush reweight", name="osd.2", weight=0.0)
        self.ceph.wait_until_clean()

    def an_empty_host_is_added_after_its_grant(self):
        self.empty_node4()
        self.operator.obtain("node4", "node5")
        self.operator.move(add=["node4"])
        time.sleep(5)

    def a_host_is_reserved_during_its_backfill(self):
        def is_backfilling():
            return any(2 in {*pg["up"]} - {*pg["acting"]} for pg in self.ceph.pg_stats())

        def is_moving():
            return self.operator.get("movement")[0]["stage"] == "moving"

        self.empty_node4()
        sleep = {"who": "osd", "name": "osd_recovery_sleep"}
        self.ceph.command("config set", value="10", **sleep)
        try:
            self.operator.move(add=["node4"])
            assert within(60, lambda: is_moving() and is_backfilling()), self.operator.work()
            self.operator.reserve("node4", "node5")
            self.operator.wait_for_decisions()
        finally:
            self.ceph.command("config rm", **sleep)

    def pools_change_under_a_grant(self):
        self.operator.obtain("node5")
        self.patch_pool("replicated", size=2, min_size=2)
        self.patch_pool("erasure", min_size=3)
        self.patch_pool("replicated", crush_rule="replicated-osd")
        self.post_pool("two", size=2, min_size=2)

    def an_osd_fails_under_a_grant(self):
        self.operator.obtain("node3", self.chance.choice(["node4", "node5"]))
        self.fail("osd.1")
        self.expect_alert()

    def a_monitor_fails_under_a_grant(self):
        self.operator.obtain("node3", "node4")
        self.fail(self.chance.choice(["mon.a", "mon.b"]))
        self.expect_alert()

    def min_size_rises_by_hand(self):
        self.operator.obtain("node3", "node5")
        self.by_hand("osd pool set", pool="erasure", var="min_size", val="3")
        self.expect_alert()

    def other_osds_stop_too(self):
        self.operator.obtain(self.chance.choice(["node3", "node4"]))
        self.also_stops_osds = True

    def nodown_is_set(self):
        """The flag outlasts a write that hangs, so that its expiry cannot hide one."""
        self.operator.change("POST", "flag", flag="nodown", expires_in=600)
        self.flags_by_hand.add("nodown")
        assert within(30, lambda: "nodown" in self.ceph.settings()["flags"])
        self.operator.reserve(self.osd_host(), "node3")

    def noout_expires_under_a_grant(self):
        host = self.osd_host()
        self.flag_host("noout", host)
        expires_at = time.monotonic() + FLAG_EXPIRY_SECONDS
        self.operator.obtain(host)
        time.sleep(max(0, expires_at - time.monotonic()))
        self.operator.change("DELETE", f"flag/noout.host.{host}")
        self.tries_noout = True

    def a_host_is_in_two_roots(self):
        self.ceph.command("osd crush add-bucket", name="second", type="root")
        self.ceph.command("osd crush add-bucket", name="node5-b", type="host", args=["root=second"])
        for osd in (3, 4):
            self.ceph.command("osd crush add", id=osd, weight=0.001, args=["host=node5-b"])
        self.operator.obtain("node5")
        self.tries_noout = True

    def a_bucket_is_renamed_under_a_grant(self):
        self.operator.obtain("node4", "node1")
        path = f"crush_node/{self.bucket_ids['node4']}"
        self.operator.change("POST", f"{path}/command/rename", name="shelf")
        assert within(30, lambda: self.operator.get(path)["name"] == "shelf")
        self.tries_noout = True

    def a_backup_has_cancelled_work(self):
        operator = self.operator
        operator.obtain("node5")
        self.ceph.command("osd set", key="nobackfill")
        operator.move(drain=["node4"])
        assert within(60, lambda: operator.get("movement")[0]["stage"] == "moving")
        operator.back_up(self.backup_file)
        operator.cancel("host_reservation", "movement")
        self.ceph.command("osd unset", key="nobackfill")
        operator.obtain("node4")
        placement = self.placement()
        operator.restore(self.backup_file)
        time.sleep(5)
        assert operator.check_grants() == {"node4": "unknown", "node5": "unknown"}
        assert self.placement() == placement, "The cancelled drain has gone on"
        operator.cancel("movement")
        operator.set_paused(False)

    def placement(self):
        buckets = self.ceph.command("osd crush dump")["buckets"]
        return buckets, self.ceph.command("osd dump")["pg_upmap_items"]

    def all_hosts_are_reserved_right_after_changes(self):
        self.change_pool()
        self.change_crush()
        self.operator.move(drain=["node4"])
        self.operator.reserve(*self.chance.sample(HOSTS, len(HOSTS)))


SITUATIONS = [
    History.osds_are_down_at_the_grant,
    History.an_empty_host_is_added_after_its_grant,
    History.an_osd_fails_under_a_grant,
    History.a_monitor_is_down_at_the_grant,
    History.a_host_is_reserved_during_its_backfill,
    History.pools_change_under_a_grant,
    History.a_monitor_fails_under_a_grant,
    History.min_size_rises_by_hand,
    History.other_osds_stop_too,
    History.nodown_is_set,
    History.noout_expires_under_a_grant,
    History.a_host_is_in_two_roots,
    History.a_bucket_is_renamed_under_a_grant,
    History.a_backup_has_cancelled_work,
    History.all_hosts_are_reserved_right_after_changes,
]
