"""Health checks in plain words: what each means, and what to do about it. For Ceph 14 to 20."""

from __future__ import annotations

from typing import NamedTuple

from .rarer_explanations import RARER

DOCUMENTATION = "https://docs.ceph.com/en/latest/rados/operations/health-checks/"


class Explanation(NamedTuple):
    meaning: str
    advice: str


def explain(code: str) -> Explanation | None:
    """None for a check that we have no words for: its own messages then have to do."""
    return _EXPLANATIONS.get(code)


def documentation(code: str) -> str:
    """Where Ceph's manual describes the check."""
    return f"{DOCUMENTATION}#{code.lower().replace('_', '-')}"


_EXPLANATIONS: dict[str, Explanation] = {
    # Monitors
    "MON_DOWN": Explanation(
        "A monitor takes no part in the quorum. The others go on as long as they are a majority.",
        "See whether its daemon runs and reaches the other monitors. While one is missing, do not"
        " stop another.",
    ),
    "MON_CLOCK_SKEW": Explanation(
        "The clocks of the monitors' hosts differ by more than they may (0.05 s by default).",
        "Let every monitor's host follow the same time servers (chrony), then wait five minutes.",
    ),
    "MON_DISK_LOW": Explanation(
        "The file system that holds a monitor's database is getting full.",
        "Make room there (old logs, other programs' data) before a monitor stops for lack of it.",
    ),
    "MON_DISK_CRIT": Explanation(
        "The file system that holds a monitor's database is nearly full. The monitor stops soon.",
        "Make room there at once; a monitor with a full disk ends itself.",
    ),
    "MON_DISK_BIG": Explanation(
        "A monitor's database has grown large, mostly because placement groups have not been clean"
        " for long.",
        "Bring the placement groups back to active+clean; then `ceph tell mon.<id> compact`.",
    ),
    "MON_MSGR2_NOT_ENABLED": Explanation(
        "Monitors could speak the newer protocol (msgr2), but one or more do not listen for it.",
        "Run `ceph mon enable-msgr2`.",
    ),
    "AUTH_INSECURE_GLOBAL_ID_RECLAIM": Explanation(
        "Clients are connected that renew their identity in an old, unsafe way (CVE-2021-20288).",
        "Upgrade the clients that the details name.",
    ),
    "AUTH_INSECURE_GLOBAL_ID_RECLAIM_ALLOWED": Explanation(
        "The monitors still let clients renew their identity in an old, unsafe way"
        " (CVE-2021-20288).",
        "Once all clients are new enough:"
        " `ceph config set mon auth_allow_insecure_global_id_reclaim false`.",
    ),
    # Managers
    "MGR_DOWN": Explanation(
        "No manager is active. Data is served, but usage, placement group states and balancing"
        " stand still.",
        "Start a manager daemon; keep two, on different hosts.",
    ),
    "MGR_MODULE_ERROR": Explanation(
        "A module of the manager ended with an error and does its work no more.",
        "Read the error in the details and the manager's log; `ceph mgr fail` starts all modules"
        " anew.",
    ),
    "MGR_MODULE_DEPENDENCY": Explanation(
        "A module of the manager cannot run because something it needs is missing on the host.",
        "Install what the details name on every manager's host, or disable the module."
        " If they name PyO3, as on Debian 13, nothing is missing: a library such as bcrypt cannot be loaded"
        " by more than one module, and managers that Calamari deploys get around that for bcrypt.",
    ),
    "MODULE_OPTION": Explanation(
        "An option of a manager's module has a value that the module does not take.",
        "Correct it, or remove it from the configuration database.",
    ),
    # OSDs
    "OSD_DOWN": Explanation(
        "One or more OSDs do not run, or the others do not reach them. Their data has fewer copies"
        " until they are back, or until they are marked out and the data is copied elsewhere.",
        "See whether the daemon runs on its host (its log says why it ended), whether its disk is"
        " well, and whether the network between the hosts works.",
    ),
    "OSD_HOST_DOWN": Explanation(
        "All OSDs of a host are down. If its agent still answers, the host runs and only its OSDs"
        " have stopped; if not, the host or its network has failed.",
        "Open the host's page. If its agent answers, read the logs of its OSDs and start them;"
        " otherwise check its power and network.",
    ),
    "OSD_RACK_DOWN": Explanation(
        "All OSDs of a rack are down.", "Look at what the rack has in common: power, switch."
    ),
    "OSD_ROOT_DOWN": Explanation(
        "All OSDs below a root of the CRUSH tree are down.",
        "Look at what they have in common: the network, power, or a wrong setting for all.",
    ),
    "OSD_ORPHAN": Explanation(
        "The CRUSH tree names an OSD that does not exist.",
        "Remove it from the tree: `ceph osd crush rm osd.<id>`.",
    ),
    "OSD_OUT_OF_ORDER_FULL": Explanation(
        "The limits nearfull, backfillfull, full and failsafe full are not in rising order.",
        "Set them in order with `ceph osd set-nearfull-ratio`, `set-backfillfull-ratio` and"
        " `set-full-ratio`.",
    ),
    "OSD_FULL": Explanation(
        "An OSD is full, and therefore nothing can be written any more.",
        "Add OSDs or delete data. To be able to delete, raise the limit a little for the time"
        " being: `ceph osd set-full-ratio 0.96`; never near 1.",
    ),
    "OSD_BACKFILLFULL": Explanation(
        "An OSD is too full to take more data by backfill: lost copies may not be restored.",
        "Add OSDs, or let the balancer even out their use. Do not only raise the limit.",
    ),
    "OSD_NEARFULL": Explanation(
        "An OSD has passed the limit at which Ceph warns (85 % by default).",
        "Plan more space now; look whether a few OSDs are far fuller than the rest, which the"
        " balancer can mend.",
    ),
    "OSD_FLAGS": Explanation(
        "Flags are set on single OSDs, hosts or device classes, such as noout.",
        "Unset them when the work that they were set for is over:"
        " `ceph osd unset-group <flags> <who>`.",
    ),
    "OSDMAP_FLAGS": Explanation(
        "Flags are set for the whole cluster. Some stop what keeps data safe: with noout or"
        " norecover lost copies are not made again; full and pause stop clients.",
        "Unset them when the work that they were set for is over: `ceph osd unset <flag>`, or"
        " PATCH osd_config.",
    ),
    "OLD_CRUSH_TUNABLES": Explanation(
        "The CRUSH map uses old rules of placement, which spread data less well.",
        "`ceph osd crush tunables optimal` when all clients are new enough; it moves much data.",
    ),
    "OSD_SCRUB_ERRORS": Explanation(
        "Scrubs found copies of objects that differ from each other.",
        "See PG_DAMAGED for the groups concerned; look at the disks of their OSDs.",
    ),
    "OSD_TOO_MANY_REPAIRS": Explanation(
        "An OSD has had to repair its data on reading again and again: its disk is failing.",
        "Look at the disk's own report (smartctl) and replace it.",
    ),
    "OSD_SLOW_PING_TIME_BACK": Explanation(
        "Heartbeats between OSDs on the cluster network take too long.",
        "Look for an overloaded or failing link, switch port or host: `ceph daemon mgr.<id>"
        " dump_osd_network`.",
    ),
    "OSD_SLOW_PING_TIME_FRONT": Explanation(
        "Heartbeats between OSDs on the public network take too long.",
        "Look for an overloaded or failing link, switch port or host: `ceph daemon mgr.<id>"
        " dump_osd_network`.",
    ),
    "OSD_UPGRADE_FINISHED": Explanation(
        "All OSDs run a newer release, but the cluster does not use what it brings yet.",
        "When you are sure not to go back: `ceph osd require-osd-release <release>`.",
    ),
    "OSD_UNREACHABLE": Explanation(
        "An OSD's address lies outside the configured public network, so clients may not reach it.",
        "Correct public_network or the OSD's address, and restart that OSD.",
    ),
    "BLUEFS_SPILLOVER": Explanation(
        "The metadata of an OSD did not fit on its fast device and went on to the slow one.",
        "Give it a larger DB device, or compact: `ceph tell osd.<id> compact`. It is slower, not"
        " in danger.",
    ),
    "BLUESTORE_LEGACY_STATFS": Explanation(
        "OSDs made before Nautilus do not count usage by pool.",
        "Stop one OSD at a time and run `ceph-bluestore-tool repair` on it.",
    ),
    "BLUESTORE_NO_PER_POOL_OMAP": Explanation(
        "OSDs made before Octopus do not count key-value data by pool.",
        "Stop one OSD at a time and run `ceph-bluestore-tool repair` on it.",
    ),
    "BLUESTORE_SLOW_OP_ALERT": Explanation(
        "The disk below an OSD was slow in answering several times within a day.",
        "Look at the disk's own report; replace it if it is alone in being slow.",
    ),
    "BLUESTORE_DISK_SIZE_MISMATCH": Explanation(
        "What an OSD believes of its device's size does not agree with the device.",
        "Make that OSD anew; until then it may end with an error.",
    ),
    "DEVICE_HEALTH": Explanation(
        "A disk is expected to fail soon.",
        "Mark its OSD out, wait until its data has moved, and replace the disk.",
    ),
    "DEVICE_HEALTH_IN_USE": Explanation(
        "A disk that is expected to fail has been marked out, but still holds data.",
        "Wait until its data has moved; see why it does not if that takes long.",
    ),
    # Placement groups and pools
    "PG_AVAILABILITY": Explanation(
        "Some placement groups do not serve: their data can be neither read nor written now.",
        "Bring the OSDs back that they wait for: `ceph pg <id> query` names them.",
    ),
    "PG_DEGRADED": Explanation(
        "Some data has fewer copies than it should have. It is readable, and safe as long as"
        " nothing else fails.",
        "Find out why OSDs are missing. If recovery is running, wait; avoid further restarts.",
    ),
    "PG_DEGRADED_FULL": Explanation(
        "Lost copies cannot be made again because OSDs are too full.",
        "Add OSDs or delete data: until then another failure may lose data.",
    ),
    "PG_BACKFILL_FULL": Explanation(
        "Data cannot be moved where it belongs because OSDs are too full.",
        "Add OSDs or even out their use.",
    ),
    "PG_RECOVERY_FULL": Explanation(
        "Recovery is stopped because OSDs are full: data is in danger.",
        "Add OSDs or delete data at once.",
    ),
    "PG_DAMAGED": Explanation(
        "A scrub found that the copies of some objects do not agree, or that one is damaged.",
        "`rados list-inconsistent-obj <pg>` says what differs. If the disk is to blame, replace it;"
        " then `ceph pg repair <pg>`.",
    ),
    "PG_NOT_SCRUBBED": Explanation(
        "Placement groups were not scrubbed for longer than intended.",
        "Let scrubs run at more hours or more at once (osd_max_scrubs), unless noscrub is set.",
    ),
    "PG_NOT_DEEP_SCRUBBED": Explanation(
        "Placement groups have not had their data checked in full for longer than intended.",
        "Let scrubs run at more hours or more at once, unless nodeep-scrub is set; or allow a"
        " longer interval (osd_deep_scrub_interval).",
    ),
    "PG_SLOW_SNAP_TRIMMING": Explanation(
        "Deleted snapshots are removed more slowly than new ones are made.",
        "Make fewer snapshots, or give trimming more room (osd_snap_trim_sleep).",
    ),
    "OBJECT_MISPLACED": Explanation(
        "Data lies on other OSDs than it should, mostly because OSDs were added, removed or"
        " reweighted. No copy is missing.",
        "Wait: it is being moved.",
    ),
    "OBJECT_UNFOUND": Explanation(
        "The newest version of some objects is on no OSD that is up.",
        "Bring back the OSDs that were up last (`ceph pg <id> query`: might_have_unfound). Only if"
        " they are lost for good: `ceph pg <id> mark_unfound_lost revert`.",
    ),
    "LARGE_OMAP_OBJECTS": Explanation(
        "Some objects hold very many keys, often the index of a large bucket.",
        "Find them by `Large omap object found` in the cluster log; reshard the bucket.",
    ),
    "SLOW_OPS": Explanation(
        "Requests have waited at a daemon for more than 30 seconds (by default).",
        "`ceph tell <daemon> dump_ops_in_flight` shows what they wait for: mostly a failing disk, an"
        " overloaded host, or the network.",
    ),
    "TOO_FEW_PGS": Explanation(
        "There are so few placement groups that OSDs are used unevenly.",
        "Raise pg_num of the pools with most data, or let the autoscaler do it.",
    ),
    "TOO_MANY_PGS": Explanation(
        "There are so many placement groups for each OSD that memory and peering suffer.",
        "Lower pg_num of pools with little data, add OSDs, or let the autoscaler do it.",
    ),
    "POOL_TOO_FEW_PGS": Explanation(
        "A pool should have more placement groups for the data that it holds.",
        "Raise its pg_num, or set its autoscale mode to on.",
    ),
    "POOL_TOO_MANY_PGS": Explanation(
        "A pool has more placement groups than its data calls for.",
        "Lower its pg_num, or set its autoscale mode to on.",
    ),
    "POOL_PG_NUM_NOT_POWER_OF_TWO": Explanation(
        "A pool's number of placement groups is no power of two, so that they differ in size.",
        "Set pg_num to the nearest power of two.",
    ),
    "POOL_FULL": Explanation(
        "A pool has reached its quota: nothing more can be written into it.",
        "Raise the quota or delete data.",
    ),
    "POOL_NEAR_FULL": Explanation(
        "A pool is near its quota.", "Raise the quota or delete data before it is reached."
    ),
    "POOL_BACKFILLFULL": Explanation(
        "A pool lies on an OSD that is too full for backfill.", "See OSD_BACKFILLFULL."
    ),
    "POOL_NEARFULL": Explanation("A pool lies on an OSD that is nearly full.", "See OSD_NEARFULL."),
    "POOL_APP_NOT_ENABLED": Explanation(
        "A pool is used, but nobody said for what (rbd, cephfs, rgw, ...).",
        "`ceph osd pool application enable <pool> <application>`.",
    ),
    "POOL_NO_REDUNDANCY": Explanation(
        "A pool keeps one copy of its data: with the first disk that fails data is lost.",
        "Set its size to 3, or mute this check if that is what you want.",
    ),
    "POOL_TARGET_SIZE_BYTES_OVERCOMMITTED": Explanation(
        "The sizes that pools are expected to reach add up to more than the cluster has.",
        "Lower target_size_bytes of the pools that the details name.",
    ),
    "POOL_HAS_TARGET_SIZE_BYTES_AND_RATIO": Explanation(
        "A pool has an expected size and an expected share; only the share counts.",
        "Set one of target_size_bytes and target_size_ratio to 0.",
    ),
    "CACHE_POOL_NEAR_FULL": Explanation(
        "A cache pool is nearly at the size from which it slows down.",
        "Give it more room (target_max_bytes), or let it flush sooner.",
    ),
    # Daemons, file systems and the rest
    "RECENT_CRASH": Explanation(
        "A daemon crashed within the last two weeks, and nobody has said to have seen it.",
        "`ceph crash ls-new`, `ceph crash info <id>`; then `ceph crash archive <id>` or"
        " `ceph crash archive-all`.",
    ),
    "DAEMON_OLD_VERSION": Explanation(
        "Daemons of different releases have run beside each other for days.",
        "Finish the upgrade, or mute this check for the time it takes.",
    ),
    "MDS_ALL_DOWN": Explanation(
        "A file system has no metadata server: it cannot be used.", "Start its MDS daemons."
    ),
    "MDS_DAMAGE": Explanation(
        "A metadata server found damaged metadata and keeps away from it.",
        "`ceph tell mds.<id> damage ls`. Do not try to repair before you have understood it.",
    ),
    "MDS_INSUFFICIENT_STANDBY": Explanation(
        "There are fewer standby metadata servers than the file system asks for.",
        "Start more, or ask for fewer: `ceph fs set <fs> standby_count_wanted <n>`.",
    ),
    "MDS_SLOW_METADATA_IO": Explanation(
        "A metadata server waits long for the OSDs of the metadata pool.",
        "See which OSDs are slow or down; metadata belongs on fast devices.",
    ),
    "MDS_SLOW_REQUEST": Explanation(
        "Requests wait long at a metadata server.",
        "`ceph daemon mds.<id> dump_ops_in_flight`; mostly slow OSDs or a client that holds locks.",
    ),
    "MDS_TRIM": Explanation(
        "A metadata server's journal grows faster than it is trimmed.",
        "See whether the metadata pool is slow; wait, or give its cache more memory.",
    ),
    "MDS_CACHE_OVERSIZED": Explanation(
        "A metadata server uses more memory for its cache than it may.",
        "Raise mds_cache_memory_limit if there is memory, or find the client that opens so much.",
    ),
    "MDS_CLIENT_LATE_RELEASE": Explanation(
        "A client does not give back what the metadata server asks it to release.",
        "Upgrade that client, or evict it: `ceph tell mds.<id> client evict id=<id>`.",
    ),
    "FS_DEGRADED": Explanation(
        "A file system has a metadata server that failed or is still starting.",
        "Start MDS daemons, and wait until one has taken over.",
    ),
    "FS_WITH_FAILED_MDS": Explanation(
        "A rank of a file system has no metadata server that could take it.",
        "Start MDS daemons.",
    ),
    "CEPHADM_FAILED_DAEMON": Explanation(
        "A daemon that cephadm placed has ended with an error.",
        "`ceph orch ps` shows which; its log says why (`cephadm logs --name <daemon>`).",
    ),
    "CEPHADM_HOST_CHECK_FAILED": Explanation(
        "cephadm cannot manage a host: it does not answer by ssh, or lacks something.",
        "`ceph cephadm check-host <host>` says what.",
    ),
    "CEPHADM_STRAY_DAEMON": Explanation(
        "A daemon runs that cephadm did not place.",
        "Let it be adopted (`cephadm adopt`), or stop it.",
    ),
    "CEPHADM_STRAY_HOST": Explanation(
        "Daemons run on a host that cephadm does not manage.",
        "Add the host (`ceph orch host add`), or move its daemons.",
    ),
    "CEPHADM_PAUSED": Explanation(
        "cephadm was told to change nothing.", "`ceph orch resume` when you want it to go on."
    ),
    "TELEMETRY_CHANGED": Explanation(
        "What the telemetry module would report has changed since you agreed to it.",
        "`ceph telemetry show`, then `ceph telemetry on` or `off`.",
    ),
}
_EXPLANATIONS |= {code: Explanation(*words) for code, words in RARER.items()}
