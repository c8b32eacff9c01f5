"""What stands between a real Manager and `ModelCeph`: the database, Salt, and the movements' CRUSH."""

from __future__ import annotations

import pickle
from types import SimpleNamespace

import gevent

from calamari_agent.protocol.checks import LIVE_STATE, MAPPED_DAEMONS
from calamari_agent.protocol.rbd import COPIES, READ_MANY
from calamari_api.resources.osd import SafeToDestroyRow
from calamari_api.verdict import Verdict
from cthulhu.base.clock import now
from cthulhu.cluster.crush import ONE
from cthulhu.cluster.manager_contact import stats_delay_at
from cthulhu.cluster.maps import Health
from cthulhu.cluster.sync_objects import SyncType
from cthulhu.cluster.unusable_replies import UnusableReplies
from cthulhu.cluster.view import ClusterView
from cthulhu.errors import ClusterUnavailable
from cthulhu.movement import messages
from cthulhu.persistence import movements, orchestrator, rbd_schedules, requests, work
from tests.fixtures.orchestrator.model import FSID
from tests.fixtures.service.world import as_mon_map, mon_map

from .model_ceph import HOSTS, RULES


class MemoryStore:
    """`rows` has only copies, so a restart keeps nothing that was not written."""

    def __init__(self, may_crash):
        self.rows, self._may_crash = {}, may_crash

    def run(self, function, *given):
        match function:
            case work.save:
                self._put(*given)
            case work.load | orchestrator.load:
                return self._all(given[0])
            case work.drop:
                for key in [key for key in self.rows if key[1] in given[0]]:
                    del self.rows[key]
            case orchestrator.save:
                self._put(*_key_of(given[0]), given[0])
            case orchestrator.save_all:
                pass  # the caller saves each row again
            case orchestrator.drop:
                self.rows.pop(_key_of(given[0]), None)
            case movements.add | movements.save:
                self._put("movement", given[0], given[-2])
            case movements.load:
                return self._all("movement")[::-1], {}
            case rbd_schedules.load:
                return []
            case _:
                return self._of_journal(function, *given)
        return None

    later = run

    def _of_journal(self, function, *given):
        match function:
            case requests.insert:
                self._put("request", given[0].id, given[0])
            case requests.get:
                return pickle.loads(self.rows.get(("request", given[0]), pickle.dumps(None)))
            case requests.save:
                record = self.run(requests.get, given[0])
                vars(record).update(given[1])
                self._put("request", record.id, record)
            case requests.unfinished:
                return [record for record in self._all("request") if not record.completed_at]
            case requests.ended_within:
                ended = [record for record in self._all("request") if record.completed_at]
                return [r for r in ended if (now() - r.completed_at).total_seconds() < given[0]]
            case _:
                raise AssertionError(function)
        return None

    def _put(self, table, key, value):
        self._may_crash()
        self.rows[table, key] = pickle.dumps(value)
        self._may_crash()

    def _all(self, table):
        return [pickle.loads(value) for key, value in self.rows.items() if key[0] == table]


def _key_of(row):
    return type(row), tuple(vars(row).values())[: orchestrator.TABLES[type(row)][1]]


class Monitor:
    """Stands for the ClusterMonitor, its maps and its queries. The maps are up to a tick old."""

    read_only, age = None, 0.0

    def __init__(self, ceph, servers, fsid=FSID, name="ceph"):
        self.fsid, self.name, self.is_lost = fsid, name, False
        self.ceph, self.sync_objects, self._maps = ceph, self, {}
        self.unusable_replies = UnusableReplies()
        self.view = ClusterView(fsid, name, self, servers, self)
        self.view.why_stale = lambda kind: "There is no contact" if self.is_lost else None
        self.view.manager_contact = SimpleNamespace(
            doubt=None, standbys=None, lacks_reports=False, stats_delay=stats_delay_at(5)
        )
        self.log = SimpleNamespace(generation=0)
        self.slowness = 0.0
        """The share of answers that arrive a tick late."""
        self._epoch = None
        self.refresh()

    def refresh(self, kind=None):
        ceph = self.ceph
        if self._epoch == ceph.epoch:
            return
        self._epoch, self.stale, mons = ceph.epoch, not ceph.has_quorum(), ceph.mons()
        quorum = [rank for rank, mon in enumerate(mons) if mon.in_quorum]
        maps = {
            SyncType.OSD_MAP: ceph.osd_map(),
            SyncType.MDS_MAP: ceph.mds_map(),
            SyncType.MON_MAP: as_mon_map(mon_map([mon.name for mon in mons], quorum)),
            SyncType.HEALTH: Health("HEALTH_OK"),
            SyncType.CONFIG: {},
        }
        self._maps = {
            kind: SimpleNamespace(type=kind, data=data, version=ceph.epoch, when=0)
            for kind, data in maps.items()
        }

    def peek(self, kind):
        return self._maps.get(kind)

    get = peek

    def version(self, kind):
        return self.ceph.reported[0] if kind is SyncType.PG_SUMMARY else self._epoch

    def why_stale(self, *maps):
        return "There is no contact" if self.stale else None

    def freshness(self, maps):
        return 0.0, self.stale

    def minion(self, *maps):
        if not self.ceph.has_quorum():
            raise ClusterUnavailable("No monitor answers")

    require_contact = command_minion = minion

    def require_writable(self):
        pass

    def clock_of(self, minion):
        return 0.0

    def ask(self, commands, timeout=None, resume=True):
        self.minion()
        ((prefix, given),) = commands
        reply = {
            LIVE_STATE: lambda: self.ceph.live(given["osds"]),
            MAPPED_DAEMONS: self.ceph.mapped_daemons,
            "mgr fail": self.ceph.fail_manager,
            "balancer status": lambda: {"active": self.ceph.is_balancer_on},
            "osd ok-to-stop": dict,  # it always agrees
            "config dump": list,
            "calamari cephfs schedule ls": lambda: {"schedules": []},
            "pg dump": lambda: {"pool_stats": []},
            COPIES: lambda: self.ceph.mirror.survey(self.fsid),
            READ_MANY: lambda: [[0, self.ceph.mirror.clients] for _ in given["images"]],
        }[prefix]()
        if prefix == LIVE_STATE and self.ceph.chance.random() < self.slowness:
            gevent.sleep(1)
        return [reply]


def safe_to_destroy(view, osds):
    ceph = view.asker.ceph
    has_pgs = any({*osds} & {*pg.holders, *ceph.up(pgid)} for pgid, pg in ceph.pgs.items())
    verdict = Verdict.error("It has PGs") if has_pgs else Verdict.ok()
    return SafeToDestroyRow(osds, verdict.is_ok, verdict.reason or None, verdict)


def read_placement(view):
    view.asker.minion()
    return SimpleNamespace(
        ceph=view.asker.ceph, is_balancer_on=view.asker.ceph.is_balancer_on, pg_ready=True
    )


def calculate(task, kind):
    """Stand in for the movements' model, which `tests/movement/` tests. An entry is a whole up set."""
    ceph, job = task.reading.ceph, task.job
    match job:
        case messages.Evaluate(goal):
            plan = SimpleNamespace(refusal=None, risks=[], warnings=[], pgs=1, bytes_to_move=1)
            vars(plan).update(pgs_unpinned=0, unpinned=[])
            early = messages.Changes({HOSTS.index(host): ONE for host in goal.add})
            early.rules = {ceph.pool(rule.pool).id: RULES.index(rule.rule) for rule in goal.rules}
            late = messages.Changes({HOSTS.index(host): 0 for host in goal.drain})
            return messages.Evaluation(plan, early, late)
        case messages.Remember():
            return messages.Remembered({pgid: pg.holders for pgid, pg in ceph.pgs.items()}, "")
        case messages.Pin(home):
            entries = {pgid: (osds, []) for pgid, osds in home.items() if ceph.up(pgid) != osds}
            home.clear()
            return messages.Writes(ledger=b"", entries=entries)
    return _release(ceph, job)


def _release(ceph, job):
    goals = {pgid: ceph.chosen(pgid, job.late.crush_weights) for pgid in ceph.pgs}
    left = [pgid for pgid in goals if goals[pgid] != ceph.up(pgid)]
    moving = [pgid for pgid, pg in ceph.pgs.items() if {*ceph.up(pgid)} - {*pg.holders}]
    pools = {pgid: ceph.pools[pg.pool] for pgid, pg in ceph.pgs.items()}
    present = ceph.up_osds() - {*job.absent}
    free = [pgid for pgid in left if len(present.intersection(goals[pgid])) >= pools[pgid].min_size]
    entries = {pgid: (goals[pgid], []) for pgid in free[: 0 if job.most == 0 or moving else 3]}
    is_down = any({*ceph.up(pgid)} - ceph.up_osds() for pgid in goals)
    hindrance = (
        "Waiting for an OSD or a flag" if is_down or "norecover" in ceph.cluster_flags else ""
    )
    return messages.Released(
        ledger=b"",
        entries={} if hindrance else entries,
        hindrance=hindrance,
        stop="Too few OSDs" if any(len(goals[pgid]) < pools[pgid].size for pgid in left) else "",
        pgs_moving=len(moving) + len(entries),
        pgs_left=len(left),
        pgs_held_back=len(left) - len(free),
        bytes_moving=0,
        bytes_left=0,
        is_planned=True,
        has_arrived=not (left or moving),
    )
