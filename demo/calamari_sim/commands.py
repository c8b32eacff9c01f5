"""The monitor commands of a simulated cluster, by prefix, with Ceph's argument names."""

from __future__ import annotations

import errno
from collections import Counter
from collections.abc import Callable, Mapping
from typing import Any

from calamari_agent import cephx_sessions, live_state
from calamari_agent.protocol import checks
from calamari_sim import maps, metadata
from calamari_sim.cluster import NoSuch, SimulatedCluster

Arguments = Mapping[str, Any]


class Refused(Exception):
    """`code` is a positive errno; the message is the monitor's."""

    def __init__(self, code: int, message: str) -> None:
        super().__init__(message)
        self.code = code


def run(cluster: SimulatedCluster, prefix: str, arguments: Arguments) -> Any:
    """Returns the decoded output. Raises Refused."""
    command = _COMMANDS.get(prefix)
    if prefix == "calamari rbd watchers":
        return []
    if command is None and prefix.startswith("calamari rbd "):
        raise Refused(errno.EOPNOTSUPP, "this is not simulated: RBD images can only be listed")
    if command is None:
        raise Refused(errno.EINVAL, f"command not known: the simulator has no {prefix!r}")
    if not cluster.quorum:
        raise Refused(errno.ETIMEDOUT, "the monitors have no quorum")
    try:
        return command(cluster, arguments)
    except NoSuch as error:
        raise Refused(errno.ENOENT, str(error)) from error
    except (KeyError, ValueError, TypeError) as error:
        raise Refused(errno.EINVAL, f"{prefix}: invalid arguments: {error!r}") from error


def _ids(arguments: Arguments) -> list[int]:
    """OSD ids as the monitors accept them: `3`, `"3"`, `"osd.3"`, alone or in a list."""
    given = arguments["ids"] if "ids" in arguments else arguments["id"]
    many = given if isinstance(given, list) else [given]
    return [int(str(one).removeprefix("osd.")) for one in many]


def _reweight(cluster: SimulatedCluster, arguments: Arguments) -> None:
    weight = float(arguments["weight"])
    if not 0 <= weight <= 1:
        raise Refused(errno.EINVAL, "weight must be between 0 and 1")
    cluster.reweight(_ids(arguments), weight)


def _create_pool(cluster: SimulatedCluster, arguments: Arguments) -> None:
    if str(arguments.get("pool_type", "replicated")) != "replicated":
        raise Refused(errno.EOPNOTSUPP, "the simulator has replicated pools only")
    size = int(arguments.get("size") or 3)
    cluster.create_pool(str(arguments["pool"]), int(arguments.get("pg_num") or 32), size)


def _delete_pool(cluster: SimulatedCluster, arguments: Arguments) -> None:
    sure = arguments.get("yes_i_really_really_mean_it") or arguments.get("sure")
    if arguments.get("pool2") != arguments["pool"] or not sure:
        raise Refused(errno.EPERM, "pass the pool name twice, and --yes-i-really-really-mean-it")
    cluster.delete_pool(str(arguments["pool"]))


_POOL_QUOTAS = {"max_bytes": "quota_max_bytes", "max_objects": "quota_max_objects"}


def _set_pool(cluster: SimulatedCluster, arguments: Arguments) -> None:
    pool = cluster.pool(str(arguments["pool"]))
    variable, value = str(arguments["var"]), arguments["val"]
    if variable == "pgp_num":
        return  # follows pg_num here
    if variable in ("size", "min_size", "pg_num"):
        cluster.change_pool(pool, **{variable: int(value)})
    elif variable == "crush_rule":
        if str(value) not in ("replicated_rule", "0"):
            raise NoSuch(f"crush rule {value} does not exist")
    elif variable == "pg_autoscale_mode":
        cluster.change_pool(pool, pg_autoscale_mode=str(value))
    else:
        options = {**dict(pool.options.get("options") or {}), variable: value}  # type: ignore[call-overload]
        cluster.change_pool(pool, options=options)


def _set_quota(cluster: SimulatedCluster, arguments: Arguments) -> None:
    field = _POOL_QUOTAS[str(arguments["field"])]
    cluster.change_pool(cluster.pool(str(arguments["pool"])), **{field: int(arguments["val"])})


def _rename_pool(cluster: SimulatedCluster, arguments: Arguments) -> None:
    pool = cluster.pool(str(arguments["srcpool"]))
    wanted = str(arguments["destpool"])
    if any(other.name == wanted for other in cluster.pools.values()):
        raise Refused(errno.EEXIST, f"pool '{wanted}' exists")
    cluster.change_pool(pool, name=wanted)


def _enable_application(cluster: SimulatedCluster, arguments: Arguments) -> None:
    pool = cluster.pool(str(arguments["pool"]))
    named = dict(pool.options.get("application_metadata") or {})  # type: ignore[call-overload]
    cluster.change_pool(pool, application_metadata={**named, str(arguments["app"]): {}})


def _df(cluster: SimulatedCluster, _arguments: Arguments) -> dict[str, Any]:
    """Empty: the simulator stores no data."""
    total = len(cluster.osds) * maps.OSD_BYTES
    stats = {"stored": 0, "objects": 0, "kb_used": 0, "bytes_used": 0, "percent_used": 0.0}
    return {
        "stats": {
            "total_bytes": total,
            "total_avail_bytes": total,
            "total_used_bytes": 0,
            "total_used_raw_bytes": 0,
            "total_used_raw_ratio": 0.0,
            "num_osds": len(cluster.osds),
        },
        "pools": [
            {"name": pool.name, "id": pool.id, "stats": {**stats, "max_avail": total // pool.size}}
            for pool in cluster.pools.values()
        ],
    }


def _osd_df(cluster: SimulatedCluster, _arguments: Arguments) -> dict[str, Any]:
    size = maps.OSD_BYTES // 1024
    usage = {"kb": size, "kb_used": 0, "kb_avail": size, "pgs": 0}
    osds = [osd["osd"] for osd in maps.osd_dump(cluster)["osds"]]
    return {"nodes": [{"id": osd, "name": f"osd.{osd}", **usage} for osd in osds]}


def _pools(cluster: SimulatedCluster, _arguments: Arguments) -> list[dict[str, Any]]:
    return [{"poolnum": pool.id, "poolname": pool.name} for pool in cluster.pools.values()]


def _pg_dump(cluster: SimulatedCluster, arguments: Arguments) -> dict[str, Any]:
    if arguments.get("dumpcontents") != ["pools"]:
        return {"pg_stats": maps.pg_rows(cluster)}
    counts = {"num_objects": 0, "num_bytes": 0, "num_object_clones": 0}
    return {
        "pool_stats": [{"poolid": pool.id, "stat_sum": counts} for pool in cluster.pools.values()]
    }


def _pg_stat(cluster: SimulatedCluster, _arguments: Arguments) -> dict[str, Any]:
    states = Counter(row["state"] for row in maps.pg_rows(cluster))
    return {"num_pg_by_state": [{"name": name, "num": num} for name, num in states.items()]}


def _live_state(cluster: SimulatedCluster, arguments: Arguments) -> dict[str, Any]:
    """The agent's own code. Simulated statistics never lag."""
    rows = [
        {**row, "reported_epoch": cluster.epoch, "avail_no_missing": row["acting"]}
        for row in maps.pg_rows(cluster)
    ]

    def query(prefix: str, **given: Any) -> Any:
        if prefix == "pg ls-by-osd":
            return [row for row in rows if given["osd"] in row["acting"]]
        return run(cluster, prefix, given)

    return live_state.read(query, arguments["osds"])


def _cephx_users(_cluster: SimulatedCluster, _arguments: Arguments) -> dict[str, Any]:
    """Two protected users. The simulator has no authentication, so there is nothing to change."""
    caps = {"client.admin": "allow *", "client.calamari": "allow rw"}
    users = [
        {"entity": name, "caps": {"mon": cap}, "key_created": None, "pending_created": None}
        for name, cap in caps.items()
    ]
    return {"users": users, "own": [], "pending_keys": False}


_COMMANDS: dict[str, Callable[[SimulatedCluster, Arguments], Any]] = {
    "osd in": lambda cluster, given: cluster.reweight(_ids(given), 1.0),
    "osd out": lambda cluster, given: cluster.reweight(_ids(given), 0.0),
    "osd down": lambda cluster, given: cluster.mark_down(_ids(given)),
    "osd reweight": _reweight,
    "osd set": lambda cluster, given: cluster.set_flag(str(given["key"]), on=True),
    "osd unset": lambda cluster, given: cluster.set_flag(str(given["key"]), on=False),
    "osd pool create": _create_pool,
    "osd pool delete": _delete_pool,
    "osd pool rm": _delete_pool,
    "osd pool set": _set_pool,
    "osd pool set-quota": _set_quota,
    "osd pool rename": _rename_pool,
    "osd pool application enable": _enable_application,
    # Reading
    "status": lambda cluster, _: maps.status(cluster),
    "health": lambda cluster, _: maps.health(cluster),
    "df": _df,
    "rbd task list": lambda _cluster, _arguments: [],
    "osd lspools": _pools,
    "osd df": _osd_df,
    "osd dump": lambda cluster, _: maps.osd_dump(cluster),
    "osd tree": lambda cluster, _: maps.osd_tree(cluster),
    "osd metadata": lambda cluster, _: maps.osd_metadata(cluster),
    "osd crush dump": lambda cluster, _: maps.crush_dump(cluster),
    "mon dump": lambda cluster, _: maps.mon_map(cluster),
    "mon metadata": lambda cluster, _: metadata.mon_metadata(cluster),
    "time-sync-status": lambda cluster, _: metadata.time_sync(cluster),
    "mgr dump": lambda cluster, _: metadata.mgr_dump(cluster),
    "mgr metadata": lambda cluster, _: metadata.mgr_metadata(cluster),
    "config dump": lambda _cluster, _: [],
    # A simulated OSD has no disk.
    "device ls": lambda _cluster, _: [],
    "quorum_status": lambda cluster, _: maps.quorum_status(cluster),
    "pg dump_stuck": lambda cluster, _: "".join(
        f"{row['pgid']}  {row['state']}\n"
        for row in maps.pg_rows(cluster)
        if row["state"] != "active+clean"
    ),
    "pg stat": _pg_stat,
    "fs dump": lambda _cluster, _: {"epoch": 1, "filesystems": [], "standbys": []},
    "calamari cephx ls": _cephx_users,
    cephx_sessions.COMMAND: lambda _cluster, given: {name: [] for name in given["monitors"]},
    checks.LIVE_STATE: _live_state,
    "calamari usage list_objects": lambda *_: {"slices": 1, "groups": []},
    "pg dump": _pg_dump,
}
