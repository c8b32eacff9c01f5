"""A random history on the model: all kinds of work, changes, failures, restarts and restores."""

from __future__ import annotations

import time
from collections import Counter
from contextlib import suppress

from cthulhu.errors import CalamariError
from tests.fixtures.orchestrator.model import FSID

from .model_ceph import HOSTS, RULES
from .site import NEW_VERSION

VERDICT_DELAY_SECONDS = 15
"""A verdict may be wrong for this long after something that Calamari was not asked about."""
ACTIONS = 22
WEAKER_POOL = {"accept_risks": ["finding", "redundancy_lost"]}
"""These stop no I/O. Their refusals would keep the changes of pools from the checks of grants."""


class History:
    def __init__(self, site):
        self.site, self.ceph, self.chance = site, site.ceph, site.chance
        self.surprised_at = None
        self.counts = Counter()
        self.own_flags, self.backup = set(), None
        self._known_out, self._checked = self._marked_out(), 0
        self.is_calm = self.chance.random() < 0.4
        """Nothing fails and nobody uses `ceph`, so there is no excuse for any outage."""
        site.slowness = site.monitor.slowness = self.chance.choice([0, 0.2])
        site.crashes_per_write = self.chance.choice([0, 0, 0.01])
        site.after_tick = self.judge

    def run(self):
        actions = (
            [self.reserve] * 5 + [self.use_grant] * 4 + [self.change_pool, self.change_crush] * 3
        )
        actions += [self.move_data, self.end_some_work, self.toggle_maintenance] * 2
        actions += [self.roll, self.upgrade, self.restart_service, self.remove_osd, self.deploy]
        actions += [self.declare, self.set_flag, self.pause_briefly, self.site.restart]
        if not self.is_calm:
            actions += [self.fail, self.heal, self.change_by_hand, self.back_up_or_restore] * 3
        for _ in range(ACTIONS):
            action = self.chance.choice(actions)
            print(time.strftime("%X", time.gmtime(time.time())), action.__name__)
            try:
                action()
            except CalamariError as refusal:
                print("  refused:", refusal.detail)
                self.counts["refusals"] += 1
            self.site.wait(self.chance.choice([0, 4, 12, 30]))
        self.finish()

    # What must hold

    def judge(self):
        ceph = self.ceph
        if self._marked_out() != self._known_out:  # the monitors have marked one out or in
            self._known_out = self._marked_out()
            self.surprise()
        safe = self.site.safe_hosts()
        state = (
            safe,
            [(pool.size, pool.min_size) for pool in ceph.pools.values()],
            ceph.pgs,
            ceph.up_osds(),
            ceph.racks,
        )
        is_excused = self.surprised_at and time.time() - self.surprised_at <= VERDICT_DELAY_SECONDS
        if safe and not is_excused:
            self.counts[f"{len(safe)} safe"] += 1
            assert ceph.stopped_pgs(safe) == ceph.stopped_pgs(), state
            assert ceph.has_quorum(safe), safe
        if self.is_calm:
            assert (ceph.stopped_pgs(), ceph.has_quorum()) == (set(), True), state
            assert ceph.harmful_restarts == [], state
            assert (ceph.marked_out, ceph.removed_mons) == ([], set())
        for command, given in self.site.sent[self._checked :]:
            if command == "fs set" and given["val"] != "1":
                assert len(ceph.mds_versions()) == 1
        self._checked = len(self.site.sent)

    def _marked_out(self):
        return {number for number, osd in self.ceph.osds.items() if osd.get("autoout")}

    def surprise(self):
        self.surprised_at = time.time()

    def finish(self):
        """Work ends by itself or raises an alert. When the rest is cancelled, nothing is left."""
        site = self.site
        site.crashes_per_write = 0
        site.until(lambda: not self.ceph.off_until)
        site.pause(False)
        for host in HOSTS:
            site.command(f"host/{host}", "exit_maintenance")
        self.heal()
        if not self._ends_by_itself():
            site.alerting()
            site.wait(40)
            assert site.alerting() or not site.work(), site.work()
            self.counts["alerts"] += 1
        self._give_up()
        assert self.ceph.all_flags() <= self.own_flags
        modes = {pool.pg_autoscale_mode for pool in self.ceph.pools.values()}
        assert (modes, self.ceph.is_balancer_on, self.ceph.max_mds) == ({"on"}, True, 2)
        assert site.manager.holds.table.of(FSID) == []
        writes = sum(given.get("var") in ("max_mds", "pg_autoscale_mode") for _, given in site.sent)
        assert writes <= 4 * self.counts["reasons to write"], "a setting was fought over"

    def _ends_by_itself(self):
        site, last, changed_at = self.site, None, 0
        for _ in range(400):
            for work in site.work("host_reservation"):
                path = f"host_reservation/{work.object}"
                if site.row(path).state == "granted" and work.object not in self._of_series():
                    site.command(path, "cancel")
            now = len(site.sent), [work.id for work in site.work()]
            if now != last:
                last, changed_at = now, time.time()
            if not site.work() or time.time() - changed_at > 160:
                return not site.work()
            site.wait(12)
        raise AssertionError(f"It never comes to rest: {site.sent[-6:]}")

    def _of_series(self):
        """Return the reservations that a rolling reboot will release. A restore may forget it."""
        open_series = self.site.manager.maintenance.series.open(FSID)
        return {turn.reservation for series in open_series for turn in series.turns}

    def _give_up(self):
        site = self.site
        self.is_calm = False
        for _ in range(12):
            left = [work for work in site.work() if work.needs_ending]
            if not left:
                return
            for work in left:
                with suppress(CalamariError):
                    self._end(work)
            if len(self.ceph.mds_versions()) > 1:  # the operator upgrades the rest by hand
                for name, host in self.ceph.hosts.items():
                    host.version = NEW_VERSION
                    self.ceph._restart(host, {"name": f"mds.home.{name}"})
            self.heal()
            site.wait(20)
        raise AssertionError(site.work())

    def _end(self, work):
        match work.kind:
            case "host_reservation" | "rolling_reboot" | "movement":
                self.site.command(f"{work.kind}/{work.object}", "cancel")
            case "upgrade":
                self.site.command(f"orchestrator/{FSID}", "stop_upgrade")
            case "osd_removal":
                self.site.call("DELETE", f"osd_removal/{work.object}")

    # Through Calamari

    def host(self):
        return self.chance.choice(HOSTS)

    def reserve(self):
        self.site.reserve(self.host(), expires_in=self.chance.choice([300, 7200]))

    def use_grant(self):
        for work in self.site.work("host_reservation"):
            path = f"host_reservation/{work.object}"
            row = self.site.command(path, "check")
            if row["verdict"]["state"] == "ok" and row["reason"] != "rolling reboot":
                self.counts["reboots"] += 1
                self.ceph.reboot(row["host"], self.chance.choice([8, 8, 20, 240]))
                self.site.command(path, "release", finished=True)

    def roll(self):
        self.site.call(
            "POST", "rolling_reboot", hosts=self.chance.sample(HOSTS, 2), return_within=120
        )

    def toggle_maintenance(self):
        for work in self.site.work("host_maintenance"):
            return self.site.command(f"host/{work.object}", "exit_maintenance")
        return self.site.command(f"host/{self.host()}", "enter_maintenance")

    def upgrade(self):
        self.site.upgrade()
        self.counts["reasons to write"] += 1

    def restart_service(self):
        self.site.command(f"service/{self.chance.choice(['mon', 'osd.all'])}", "restart")

    def remove_osd(self):
        self.site.call("POST", "osd_removal", osd=self.chance.choice([1, 5]))

    def deploy(self):
        spec = {"service_type": "crash", "placement": {"hosts": [self.host()]}}
        self.site.call("POST", "service", spec=spec)

    def declare(self):
        self.counts["reasons to write"] += 1
        self.site.declare({"pg_autoscale_mode": "on"}, {"max_mds": 2})

    def move_data(self):
        rule = {"pool": "data", "rule": self.chance.choice(RULES)}
        goal = self.chance.choice(
            [{"drain": [self.host()]}, {"add": [self.host()]}, {"rules": [rule]}]
        )
        self.site.call("POST", "movement", kind="change", **goal, **WEAKER_POOL)
        self.counts["reasons to write"] += 1

    def change_pool(self):
        size, min_size = self.chance.choice([(3, 2), (3, 2), (3, 1), (2, 1), (2, 2), (3, 3)])
        if (
            not self.site.manager.work.claims(FSID).absent_osds(self.ceph.osd_map())
            & self.ceph.osds.keys()
        ):
            # Without an absent OSD, Calamari only warns of a min_size that new replicas have yet to reach
            sizes = [pool.size for pool in self.ceph.pools.values()]
            min_size = min(min_size, *sizes, *(len(pg.holders) for pg in self.ceph.pgs.values()))
        change = WEAKER_POOL | self.chance.choice(
            [{"size": size, "min_size": min_size}, {"crush_rule": self.chance.choice(RULES)}]
        )
        if len(self.ceph.pools) == 1 and self.chance.random() < 0.2:
            self.site.call("POST", "pool", name="more", pg_num=8, **change)
        else:
            self.site.call("PATCH", f"pool/{self.chance.choice([*self.ceph.pools])}", **change)

    def change_crush(self):
        number = self.chance.randrange(len(HOSTS))
        method, path, body = self.chance.choice(
            [
                ("PATCH", f"osd/{number}", {"in": self.chance.random() < 0.6 or number % 2 == 0}),
                ("PATCH", f"osd/{number}", {"crush_weight": self.chance.choice([0.1, 1, 5])}),
                (
                    "POST",
                    f"crush_node/{-10 - (number | 1)}/command/move",
                    {"to": {"type": "rack", "name": f"r{self.chance.randrange(3)}"}},
                ),
                (
                    "POST",
                    f"crush_node/{-10 - number}/command/rename",
                    {"name": f"{HOSTS[number]}-b"},
                ),
            ]
        )
        self.site.call(method, path, **body)

    def set_flag(self):
        target = self.ceph.bucket_names[self.host()]
        self.site.call("POST", "flag", flag="noout", scope="host", target=target, expires_in=40)

    def pause_briefly(self):
        self.site.pause()
        self.site.wait(12)
        self.site.pause(False)

    def end_some_work(self):
        # Cancelling gives up the protection of a host, which may be going down
        open_work = [work for work in self.site.work() if not (self.is_calm and work.absence)]
        if open_work:
            work = self.chance.choice(open_work)
            self._end(work)
            if work.absence:
                self.surprise()

    # Behind Calamari's back

    def fail(self):
        name = self.chance.choice([*(f"osd.{number}" for number in range(6)), "mon.c"])
        self.ceph.stop(name)
        self.ceph.broken.add(name)
        self.surprise()

    def heal(self):
        self.ceph.broken.clear()
        in_maintenance = [
            work.object for work in self.site.work("host_maintenance") if work.absence
        ]
        for host in HOSTS:
            if host not in [*self.ceph.off_until, *in_maintenance] and not self.is_calm:
                self.ceph.start_host(host)
                self.surprise()

    def change_by_hand(self):
        bucket, osd = self.ceph.bucket_names[self.host()], self.chance.choice([*self.ceph.osds])
        command, given = self.chance.choice(
            [
                ("osd unset-group", {"who": [bucket], "flags": "noout"}),
                ("osd set", {"key": "norecover"}),
                ("osd unset", {"key": "norecover"}),
                ("balancer on", {}),
                ("fs set", {"val": 2}),
                ("osd crush reweight", {"name": f"osd.{osd}", "weight": 3}),
                ("osd pool set", {"pool": "data", "var": "pg_autoscale_mode", "val": "on"}),
                ("osd pool set", {"pool": "data", "var": "crush_rule", "val": "host"}),
                (
                    "osd pool set",
                    {"pool": "data", "var": "min_size", "val": self.ceph.pool("data").size},
                ),
            ]
        )
        print("  ", command, given)
        self.site.by_hand(command, **given)
        self.own_flags = self.ceph.cluster_flags & {"norecover"}
        self.counts["reasons to write"] += 1
        self.surprise()

    def back_up_or_restore(self):
        if self.backup is None:
            self.backup = self.site.backup()
            return
        self.site.restore(self.backup)
        sent = len(self.site.sent)
        self.site.wait(12)
        # What was being cancelled at the time of the backup may still restore its settings
        assert not [name for name, _ in self.site.sent[sent:] if name.startswith("ceph_daemon.")]
        self.site.pause(False)
        self.counts.update(["restores", "reasons to write"])
        self.surprise()
