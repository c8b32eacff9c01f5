"""What each health check of Ceph 14 to 20 means, and what to do about it."""

from __future__ import annotations

from typing import NamedTuple

DOCUMENTATION = "https://docs.ceph.com/en/latest/rados/operations/health-checks/"


class Explanation(NamedTuple):
    meaning: str
    advice: str


def explain(code: str) -> Explanation | None:
    return Explanation(*_EXPLANATIONS[code]) if code in _EXPLANATIONS else None


def documentation(code: str) -> str:
    """The URL of the check in Ceph's documentation."""
    return f"{DOCUMENTATION}#{code.lower().replace('_', '-')}"


_HARDWARE = {
    "STORAGE": "disk",
    "MEMORY": "memory module",
    "PROCESSORS": "processor",
    "NETWORK": "network card",
    "POWER": "power supply",
    "FANS": "fan",
}
_EXPLANATIONS: dict[str, tuple[str, str]] = {
    # Monitors
    "MON_DOWN": (
        "A monitor is out of quorum. The cluster keeps working while a majority is in quorum.",
        "Check that its daemon runs and can reach the other monitors. Do not stop another one"
        " meanwhile.",
    ),
    "MON_CLOCK_SKEW": (
        "The monitors' clocks differ by more than allowed (0.05 s by default).",
        "Sync all monitor hosts to the same time servers (chrony), then wait five minutes.",
    ),
    "MON_DISK_LOW": (
        "The file system that holds a monitor's database is getting full.",
        "Free space there (old logs, other programs' data) before the monitor stops.",
    ),
    "MON_DISK_CRIT": (
        "The file system that holds a monitor's database is nearly full. The monitor stops soon.",
        "Free space there now: a monitor shuts down when its disk is full.",
    ),
    "MON_DISK_BIG": (
        "A monitor's database is very large, usually because PGs have long been unclean.",
        "Bring the placement groups back to active+clean; then `ceph tell mon.<id> compact`.",
    ),
    "MON_MSGR2_NOT_ENABLED": (
        "One or more monitors do not listen for the msgr2 protocol.",
        "Run `ceph mon enable-msgr2`.",
    ),
    "MON_NETSPLIT": (
        "Some monitors cannot reach each other, although all run: the network is partitioned.",
        "Check the network between the sites or racks that the details name.",
    ),
    "MON_LOCATION_NOT_SET": (
        "Stretch mode is on, but a monitor has no location.",
        "Run `ceph mon set_location <mon> <type>=<site>` for it.",
    ),
    "AUTH_INSECURE_GLOBAL_ID_RECLAIM": (
        "Connected clients reclaim their global_id insecurely (CVE-2021-20288).",
        "Upgrade the clients that the details name.",
    ),
    "AUTH_INSECURE_GLOBAL_ID_RECLAIM_ALLOWED": (
        "The monitors still let clients reclaim their global_id insecurely (CVE-2021-20288).",
        "Once all clients are new enough:"
        " `ceph config set mon auth_allow_insecure_global_id_reclaim false`.",
    ),
    "AUTH_BAD_CAPS": (
        "A cephx user has caps that cannot be parsed, so its access may be wrong.",
        "See the details, and set them again: `ceph auth caps <entity> <caps>`.",
    ),
    "AUTH_INSECURE_KEYS_ALLOWED": (
        "cephx keys of the old type (aes) are still accepted. Newer releases have a stronger one.",
        "Rotate the keys that the details name; when none is left, disallow the old type.",
    ),
    "AUTH_INSECURE_KEYS_CREATABLE": (
        "The monitors still create cephx keys of the old type (aes).",
        "Allow only the new type once all clients support it.",
    ),
    "AUTH_INSECURE_SERVICE_TICKETS": (
        "Service tickets are still encrypted with the old cipher (aes).",
        "An upgrade by Calamari switches them over at its end, even one to the running version."
        " Otherwise, switch them over once all daemons are new enough.",
    ),
    "AUTH_EMERGENCY_CIPHERS_SET": (
        "Emergency ciphers are allowed, which weakens authentication.",
        "Disallow them as soon as the emergency is over.",
    ),
    "AUTH_INSECURE_CLIENT_KEY_TYPE": (
        "Some clients have cephx keys of the old, weaker type.",
        "Upgrade whatever uses the keys that the details name, then replace them with keys of the"
        " type aes256k. Older clients cannot read those.",
    ),
    "AUTH_INSECURE_SERVICE_KEY_TYPE": (
        "Some daemons have cephx keys of the old, weaker type.",
        "An upgrade by Calamari rotates them, even one to the running version. Otherwise, upgrade"
        " the daemons that the details name, and then give them keys of the type aes256k.",
    ),
    "AUTH_INSECURE_ROTATING_SERVICE_KEY_TYPE": (
        "The rotating service keys are still of the old, weaker type.",
        "Once service tickets use aes256k, wait until the old keys have expired.",
    ),
    # Managers
    "MGR_DOWN": (
        "No manager is active. I/O continues, but usage and PG states are not updated, and the"
        " balancer stops.",
        "Start a manager daemon; keep two, on different hosts.",
    ),
    "MGR_MODULE_ERROR": (
        "A mgr module failed with an error and has stopped working.",
        "Read the details and the manager's log; `ceph mgr fail` restarts all modules.",
    ),
    "MGR_MODULE_DEPENDENCY": (
        "A mgr module cannot run because a dependency is missing on the host.",
        "Install what the details name on every manager's host, or disable the module. If they"
        " name PyO3, as on Debian 13, nothing is missing: a library such as bcrypt cannot be"
        " loaded by more than one module, and managers that Calamari deploys get around that for"
        " bcrypt.",
    ),
    "MODULE_OPTION": (
        "An option of a mgr module has an invalid value.",
        "Correct it, or remove it from the configuration database.",
    ),
    "RECENT_MGR_MODULE_CRASH": (
        "A mgr module crashed recently, and the crash has not been archived.",
        "`ceph crash ls-new`, `ceph crash info <id>`; then `ceph crash archive <id>`.",
    ),
    "DASHBOARD_DEBUG": (
        "The Ceph Dashboard runs in debug mode: error responses expose tracebacks.",
        "`ceph dashboard debug disable`.",
    ),
    "TELEMETRY_CHANGED": (
        "What the telemetry module would report has changed since you agreed to it.",
        "`ceph telemetry show`, then `ceph telemetry on` or `off`.",
    ),
    # OSDs
    "OSD_DOWN": (
        "One or more OSDs are stopped or unreachable. Their data has fewer replicas until they are"
        " back, or until they are marked out and the data is recovered elsewhere.",
        "Check that the daemon runs (its log says why it exited), that its disk is healthy, and"
        " that the network between the hosts works.",
    ),
    "OSD_HOST_DOWN": (
        "All OSDs of a host are down. If its agent still answers, the host runs and only its OSDs"
        " have stopped; if not, the host or its network has failed.",
        "Open the host's page. If its agent answers, read the logs of its OSDs and start them;"
        " otherwise check its power and network.",
    ),
    "OSD_CHASSIS_DOWN": (
        "All OSDs of a chassis are down.",
        "Check what its hosts share: power, network.",
    ),
    "OSD_RACK_DOWN": ("All OSDs of a rack are down.", "Check the rack's power and switch."),
    "OSD_ROW_DOWN": (
        "All OSDs of a row of racks are down.",
        "Check what its racks share: power, network.",
    ),
    "OSD_ROOM_DOWN": ("All OSDs of a room are down.", "Check its power, cooling and network."),
    "OSD_DATACENTER_DOWN": (
        "All OSDs of a data centre are down.",
        "Check the links between the data centres first, then its power.",
    ),
    "OSD_ROOT_DOWN": (
        "All OSDs below a root of the CRUSH tree are down.",
        "Check what they share: the network, power, or a wrong setting.",
    ),
    "OSD_ORPHAN": (
        "The CRUSH tree names an OSD that does not exist.",
        "Remove it from the tree: `ceph osd crush rm osd.<id>`.",
    ),
    "OSD_OUT_OF_ORDER_FULL": (
        "The nearfull, backfillfull, full and failsafe full ratios are not in ascending order.",
        "Set them in order with `ceph osd set-nearfull-ratio`, `set-backfillfull-ratio` and"
        " `set-full-ratio`.",
    ),
    "OSD_FULL": (
        "An OSD is full, so writes are blocked.",
        "Add OSDs or delete data. `calamari usage` shows what can be deleted. If a deletion needs"
        " room, `calamari full-ratio raise` raises the ratio for a while, as far as that is safe.",
    ),
    "OSD_BACKFILLFULL": (
        "An OSD is too full for backfill: lost replicas may not be restored.",
        "Add OSDs, or let the balancer even out their use. Do not only raise the ratio.",
    ),
    "OSD_NEARFULL": (
        "An OSD has passed the nearfull ratio (85 % by default).",
        "Plan more capacity now. If a few OSDs are much fuller than the rest, use the balancer.",
    ),
    "OSD_FLAGS": (
        "Flags such as noout are set on individual OSDs, hosts or device classes.",
        "Unset them when the maintenance is over: `ceph osd unset-group <flags> <who>`.",
    ),
    "OSDMAP_FLAGS": (
        "Cluster-wide flags are set. With noout or norecover, lost replicas are not restored; full"
        " and pause block client I/O.",
        "Unset the flags when the maintenance is over: `ceph osd unset <flag>`.",
    ),
    "OSD_NO_DOWN_OUT_INTERVAL": (
        "Down OSDs are never marked out automatically (mon_osd_down_out_interval is 0), so lost"
        " replicas are not restored.",
        "Set the interval to 600 s or so, or mark such OSDs out yourself.",
    ),
    "OSD_NO_SORTBITWISE": (
        "The cluster still uses the object sort order from before Jewel.",
        "`ceph osd set sortbitwise`.",
    ),
    "OSD_FILESTORE": (
        "OSDs use FileStore, which newer releases no longer support.",
        "Recreate them with BlueStore, one at a time.",
    ),
    "OLD_CRUSH_TUNABLES": (
        "The CRUSH map uses old tunables, which distribute data less evenly.",
        "`ceph osd crush tunables optimal` when all clients are new enough; it moves a lot of"
        " data.",
    ),
    "OLD_CRUSH_STRAW_CALC_VERSION": (
        "The CRUSH map computes the weights of straw buckets in an old, less exact way.",
        "`ceph osd crush set-tunable straw_calc_version 1`; it may move some data.",
    ),
    "TOO_FEW_OSDS": (
        "There are fewer OSDs than the default pool size, so some replicas cannot be placed.",
        "Add OSDs, or lower osd_pool_default_size.",
    ),
    "OSD_SCRUB_ERRORS": (
        "Scrubs found inconsistent replicas of objects.",
        "See PG_DAMAGED for the affected PGs, and check the disks of their OSDs.",
    ),
    "OSD_TOO_MANY_REPAIRS": (
        "An OSD has repeatedly repaired data on read: its disk is failing.",
        "Check the disk's SMART data (smartctl) and replace it.",
    ),
    "OSD_SLOW_PING_TIME_BACK": (
        "Heartbeats between OSDs on the cluster network take too long.",
        "Look for an overloaded or failing link, switch port or host:"
        " `ceph daemon mgr.<id> dump_osd_network`.",
    ),
    "OSD_SLOW_PING_TIME_FRONT": (
        "Heartbeats between OSDs on the public network take too long.",
        "Look for an overloaded or failing link, switch port or host:"
        " `ceph daemon mgr.<id> dump_osd_network`.",
    ),
    "OSD_UPGRADE_FINISHED": (
        "All OSDs run a newer release, but require_osd_release has not been raised.",
        "When you are sure that you will not downgrade: `ceph osd require-osd-release <release>`.",
    ),
    "OSD_UNREACHABLE": (
        "An OSD's address is outside the public network, so clients may not reach it.",
        "Correct public_network and restart the monitors, or correct the OSD's address and restart it.",
    ),
    # BlueStore and disks
    "BLUEFS_SPILLOVER": (
        "An OSD's metadata did not fit on its DB device and spilled over to the slow device.",
        "Give it a larger DB device, or compact: `ceph tell osd.<id> compact`. This costs speed,"
        " but no data is at risk.",
    ),
    "BLUESTORE_LEGACY_STATFS": (
        "OSDs created before Nautilus do not track usage by pool.",
        "Stop one OSD at a time and run `ceph-bluestore-tool repair` on it.",
    ),
    "BLUESTORE_NO_PER_POOL_OMAP": (
        "OSDs created before Octopus do not track omap usage by pool.",
        "Stop one OSD at a time and run `ceph-bluestore-tool repair` on it.",
    ),
    "BLUESTORE_NO_PER_PG_OMAP": (
        "OSDs created before Pacific do not track omap by PG, which makes removing PGs slow.",
        "Stop one OSD at a time and run `ceph-bluestore-tool repair` on it.",
    ),
    "BLUESTORE_SLOW_OP_ALERT": (
        "An OSD's disk was slow several times within a day.",
        "Check the disk's SMART data; replace it if it is the only slow one.",
    ),
    "BLUESTORE_DISK_SIZE_MISMATCH": (
        "The device size that an OSD has recorded differs from the actual size.",
        "Recreate that OSD; until then it may crash.",
    ),
    "BLUESTORE_NO_COMPRESSION": (
        "An OSD cannot load its compression plugin, and writes data uncompressed.",
        "Install the same Ceph packages on its host as on the others, and restart it.",
    ),
    "BLUESTORE_SPURIOUS_READ_ERRORS": (
        "An OSD's disk returned bad data that was correct on a retry.",
        "Update the kernel and the controller's firmware; replace the disk if it continues.",
    ),
    "BLUESTORE_FRAGMENTATION": (
        "An OSD's free space is fragmented, which makes it slower.",
        "Give it more free space; if it stays slow, recreate that OSD.",
    ),
    "BLUESTORE_FREE_FRAGMENTATION": (
        "An OSD's free space is fragmented, which makes it slower.",
        "Give it more free space; if it stays slow, recreate that OSD.",
    ),
    "BLOCK_DEVICE_STALLED_READ_ALERT": (
        "Reads from an OSD's disk stalled several times within a day.",
        "Check its SMART data (smartctl) and the kernel log; replace it if no other disk stalls.",
    ),
    "DB_DEVICE_STALLED_READ_ALERT": (
        "Reads from an OSD's DB device stalled several times within a day.",
        "Check that device: it slows down all OSDs that share it.",
    ),
    "WAL_DEVICE_STALLED_READ_ALERT": (
        "Reads from an OSD's WAL device stalled several times within a day.",
        "Check that device: it slows down all OSDs that share it.",
    ),
    "DEVICE_HEALTH": (
        "A disk is expected to fail soon.",
        "Mark its OSD out, wait until its data has moved, and replace the disk.",
    ),
    "DEVICE_HEALTH_IN_USE": (
        "A disk that is expected to fail has been marked out, but still holds data.",
        "Wait until its data has moved; if that takes long, find out what blocks backfill.",
    ),
    "DEVICE_HEALTH_TOOMANY": (
        "Too many disks are expected to fail to mark them all out without filling the others.",
        "Add disks, then replace those that the details name.",
    ),
    # Placement groups
    "PG_AVAILABILITY": (
        "Some placement groups are inactive: their data cannot be read or written.",
        "Start the OSDs that are down, if there are any. Otherwise, `ceph pg map <id>` shows whether"
        " CRUSH finds enough OSDs for such a PG.",
    ),
    "PG_DEGRADED": (
        "Some data has fewer replicas than it should. It is readable, and safe as long as nothing"
        " else fails.",
        "Wait if the PGs are recovering or backfilling, and start any OSD that is down. If neither"
        " applies, check that the pool's CRUSH rule finds as many failure domains as it needs.",
    ),
    "PG_DEGRADED_FULL": (
        "Lost replicas cannot be restored because OSDs are too full.",
        "Add OSDs or delete data: until then another failure may lose data.",
    ),
    "PG_BACKFILL_FULL": (
        "Backfill is blocked because OSDs are too full.",
        "Add OSDs or even out their use.",
    ),
    "PG_RECOVERY_FULL": (
        "Recovery is blocked because OSDs are full: data is at risk.",
        "Add OSDs or delete data at once.",
    ),
    "PG_DAMAGED": (
        "A scrub found inconsistent or damaged replicas of some objects.",
        "`rados list-inconsistent-obj <pg>` shows what differs. Replace the disk if it is faulty;"
        " then `ceph pg repair <pg>`.",
    ),
    "PG_NOT_SCRUBBED": (
        "Placement groups have not been scrubbed in time.",
        "Check that noscrub is unset; allow more scrub hours or parallel scrubs (osd_max_scrubs).",
    ),
    "PG_NOT_DEEP_SCRUBBED": (
        "Placement groups have not been deep-scrubbed in time.",
        "Check that nodeep-scrub is unset, and that the manager has the OSDs'"
        " osd_deep_scrub_interval. Then allow more scrub hours or more parallel scrubs.",
    ),
    "PG_SLOW_SNAP_TRIMMING": (
        "Snapshots are deleted faster than they are trimmed.",
        "Take fewer snapshots, or speed up trimming (osd_snap_trim_sleep).",
    ),
    "OBJECT_MISPLACED": (
        "Data is not on the OSDs that CRUSH maps it to, usually because OSDs were added, removed"
        " or reweighted. No replica is missing.",
        "Wait if the number of misplaced objects falls. If it does not, look for the flags"
        " norebalance and nobackfill, and check that the CRUSH rule finds enough failure domains.",
    ),
    "OBJECT_UNFOUND": (
        "No OSD that is up has the newest version of some objects.",
        "Bring back the OSDs that were up last (`ceph pg <id> query`: might_have_unfound). Only if"
        " they are lost for good: `ceph pg <id> mark_unfound_lost revert`.",
    ),
    "LARGE_OMAP_OBJECTS": (
        "Some objects have very many omap keys, often the index of a large bucket.",
        "Find them by `Large omap object found` in the cluster log. For the index of a bucket,"
        " run `radosgw-admin bucket reshard --bucket=NAME --num-shards=N`.",
    ),
    "SLOW_OPS": (
        "Requests have waited at a daemon for more than 30 seconds (by default).",
        "`ceph tell <daemon> dump_ops_in_flight` shows what they wait for: usually a failing disk,"
        " an overloaded host, or the network.",
    ),
    "TOO_FEW_PGS": (
        "There are so few placement groups that OSDs are used unevenly.",
        "Raise pg_num of the pools with most data, or let the autoscaler do it.",
    ),
    "TOO_MANY_PGS": (
        "There are so many placement groups per OSD that memory use and peering suffer.",
        "Lower pg_num of pools with little data, add OSDs, or let the autoscaler do it.",
    ),
    # Pools
    "POOL_TOO_FEW_PGS": (
        "A pool should have more placement groups for the data that it holds.",
        "Raise its pg_num, or set its autoscale mode to on.",
    ),
    "POOL_TOO_MANY_PGS": (
        "A pool has more placement groups than its data calls for.",
        "Lower its pg_num, or set its autoscale mode to on.",
    ),
    "POOL_PG_NUM_NOT_POWER_OF_TWO": (
        "A pool's pg_num is not a power of two, so its placement groups differ in size.",
        "Set pg_num to the nearest power of two.",
    ),
    "SMALLER_PGP_NUM": (
        "A pool's pgp_num is below its pg_num, so the new PGs have not been rebalanced.",
        "Set pgp_num to pg_num; this moves data.",
    ),
    "MANY_OBJECTS_PER_PG": (
        "A pool has far more objects in each placement group than the others.",
        "Raise its pg_num, or set its autoscale mode to on.",
    ),
    "POOL_FULL": (
        "A pool has reached its quota, or one of its OSDs is full: writes to it are blocked.",
        "The details say which. Raise the quota, or see OSD_FULL.",
    ),
    "POOL_NEAR_FULL": (
        "A pool is near its quota.",
        "Raise the quota or delete data before it is reached.",
    ),
    "POOL_BACKFILLFULL": (
        "A pool uses an OSD that is too full for backfill.",
        "See OSD_BACKFILLFULL.",
    ),
    "POOL_NEARFULL": ("A pool uses an OSD that is nearly full.", "See OSD_NEARFULL."),
    "POOL_APP_NOT_ENABLED": (
        "A pool has no application enabled (rbd, cephfs, rgw, ...).",
        "`ceph osd pool application enable <pool> <application>`.",
    ),
    "POOL_NO_REDUNDANCY": (
        "A pool has only one replica: a single disk failure loses data.",
        "Set its size to 3, or mute this check if that is intended.",
    ),
    "POOL_TARGET_SIZE_BYTES_OVERCOMMITTED": (
        "The pools' target sizes add up to more than the cluster's capacity.",
        "Lower target_size_bytes of the pools that the details name.",
    ),
    "POOL_HAS_TARGET_SIZE_BYTES_AND_RATIO": (
        "A pool has both a target size and a target ratio; only the ratio counts.",
        "Set one of target_size_bytes and target_size_ratio to 0.",
    ),
    "POOL_SCRUB_FLAGS": (
        "Scrubbing is disabled for some pools, so damage there is not detected.",
        "`ceph osd pool set <pool> noscrub 0` and `nodeep-scrub 0` when no longer needed.",
    ),
    "CACHE_POOL_NEAR_FULL": (
        "A cache pool is near its target size, at which it slows down.",
        "Raise target_max_bytes, or let it flush sooner.",
    ),
    "CACHE_POOL_NO_HIT_SET": (
        "A cache pool has no hit set, so it cannot tell which objects to keep.",
        "Set hit_set_type, hit_set_period and hit_set_count of that pool.",
    ),
    # Stretch mode
    "DEGRADED_STRETCH_MODE": (
        "One site of a stretch cluster is down: the other serves alone, with fewer replicas.",
        "Bring the site back. The cluster then recovers automatically.",
    ),
    "INCORRECT_NUM_BUCKETS_STRETCH_MODE": (
        "Stretch mode needs exactly two sites in the CRUSH map.",
        "Move all hosts into one of the two sites.",
    ),
    "UNEVEN_WEIGHTS_STRETCH_MODE": (
        "The two sites of a stretch cluster differ in weight: the smaller one fills up first.",
        "Even out the weights of the two sites.",
    ),
    "STRETCH_MODE_BUCKET_WEIGHT_IMBALANCE": (
        "The two sites of a stretch cluster differ in weight: the smaller one fills up first.",
        "Even out the weights of the two sites.",
    ),
    "NONEXISTENT_MON_CRUSH_LOC_STRETCH_MODE": (
        "The location of a monitor of a stretch cluster is not in the CRUSH map.",
        "Correct it: `ceph mon set_location <mon> <type>=<site>`.",
    ),
    # CephFS
    "MDS_ALL_DOWN": (
        "A file system has no MDS and is offline.",
        "`ceph fs dump` shows whether its ranks are failed or damaged. Another MDS helps only for a"
        " failed rank, and only if none is on standby.",
    ),
    "MDS_DAMAGE": (
        "An MDS found damaged metadata. It has isolated the damage, or given up its rank.",
        "The cluster log has the error: `ceph log last 200 error`. Do not attempt a repair before"
        " you understand the damage.",
    ),
    "MDS_INSUFFICIENT_STANDBY": (
        "There are fewer standby MDS daemons than the file system requires.",
        "Start more, or require fewer: `ceph fs set <fs> standby_count_wanted <n>`.",
    ),
    "MDS_UP_LESS_THAN_MAX": (
        "A file system has fewer active MDS daemons than max_mds.",
        "Start more MDS daemons, or lower max_mds.",
    ),
    "MDS_READ_ONLY": (
        "An MDS could not write its metadata and has become read-only.",
        "Find the cause in its log, fix it, and restart the MDS.",
    ),
    "MDS_SLOW_METADATA_IO": (
        "An MDS has slow I/O to the metadata pool.",
        "Check for slow or down OSDs; metadata belongs on fast devices.",
    ),
    "MDS_SLOW_REQUEST": (
        "An MDS has slow requests.",
        "`ceph daemon mds.<id> dump_ops_in_flight`; usually slow OSDs or a client that holds"
        " locks.",
    ),
    "MDS_TRIM": (
        "The journal of an MDS grows faster than it is trimmed.",
        "Check whether the metadata pool is slow; wait, or give the MDS cache more memory.",
    ),
    "MDS_CACHE_OVERSIZED": (
        "The cache of an MDS exceeds its memory limit.",
        "Raise mds_cache_memory_limit if memory allows, or find the client that holds the most"
        " caps.",
    ),
    "MDS_ESTIMATED_REPLAY_TIME": (
        "A starting MDS is replaying a long journal; the details estimate the time left.",
        "Wait. Do not restart it: the replay would start over.",
    ),
    "MDS_CLIENT_LATE_RELEASE": (
        "A client does not release the caps that the MDS revokes.",
        "Upgrade that client, or evict it: `ceph tell mds.<id> client evict id=<id>`.",
    ),
    "MDS_CLIENT_LATE_RELEASE_MANY": (
        "Many clients are late in releasing the caps that the MDS revokes.",
        "Check the network between them and the cluster; upgrade old clients.",
    ),
    "MDS_CLIENT_RECALL": (
        "A client does not respond to cache pressure, so the MDS cache grows.",
        "Check what that client does, and upgrade it. If that does not help, evict it.",
    ),
    "MDS_CLIENT_RECALL_MANY": (
        "Many clients do not respond to cache pressure from the MDS.",
        "Give the MDS cache more memory, or add active MDS daemons.",
    ),
    "MDS_CLIENT_OLDEST_TID": (
        "A client does not report its completed requests, so the MDS must keep them all.",
        "Upgrade that client, or remount the file system there.",
    ),
    "MDS_CLIENT_OLDEST_TID_MANY": (
        "Many clients do not report their completed requests.",
        "Upgrade those clients.",
    ),
    "MDS_CLIENTS_LAGGY": (
        "CephFS clients are laggy because OSDs are, and so are not evicted.",
        "Find the slow OSDs.",
    ),
    "MDS_CLIENTS_LAGGY_MANY": (
        "Many CephFS clients do not respond to the MDS, perhaps because OSDs are slow.",
        "Check for slow OSDs first, then the clients that the details name.",
    ),
    "MDS_CLIENTS_BROKEN_ROOTSQUASH": (
        "Clients without root_squash support are connected: they may lose writes.",
        "Upgrade those clients, or remove root_squash from their caps.",
    ),
    "FS_DEGRADED": (
        "An MDS rank of a file system has failed or is still starting.",
        "Start an MDS if none is on standby. Do not restart one that is taking over.",
    ),
    "FS_WITH_FAILED_MDS": (
        "A rank of a file system has failed, and there is no standby MDS.",
        "Start MDS daemons.",
    ),
    "FS_INLINE_DATA_DEPRECATED": (
        "A file system uses inline data, which is deprecated.",
        "Switch it off: `ceph fs set <fs> inline_data false`.",
    ),
    # Daemons
    "RECENT_CRASH": (
        "A daemon crashed within the last two weeks, and the crash has not been archived.",
        "`ceph crash ls-new`, `ceph crash info <id>`; then `ceph crash archive <id>` or"
        " `ceph crash archive-all`.",
    ),
    "DAEMON_OLD_VERSION": (
        "Daemons have been running different versions of Ceph for days.",
        "Finish the upgrade, or mute this check until then.",
    ),
    "NVMEOF_GATEWAY_DOWN": (
        "An NVMe-oF gateway is down; clients use the others of its group.",
        "Read its log, and restart it: `ceph orch daemon restart <daemon>`.",
    ),
    "NVMEOF_GATEWAY_DELETING": (
        "An NVMe-oF gateway is being deleted, and still serves namespaces.",
        "Wait until the others have taken over; if that takes long, read their logs.",
    ),
    "NVMEOF_SINGLE_GATEWAY": (
        "An NVMe-oF gateway group has only one member, so there is no failover.",
        "Add a second gateway to the group.",
    ),
    # Calamari's orchestrator
    "CALAMARI_UNREACHABLE": (
        "Calamari's mgr module cannot reach Calamari. The cluster keeps working, but `ceph orch`"
        " does not.",
        "Check `calamari-ctl status` on the server, and firewalls between it and the manager.",
    ),
    "CALAMARI_HOST_SILENT": (
        "A host has stopped reporting to Calamari. Its daemons may still run.",
        "Check that the host is up and salt-minion runs there.",
    ),
    "CALAMARI_FAILED_DAEMON": (
        "A daemon that Calamari manages has failed.",
        "Its page shows its last log lines. Fix the cause, and start it.",
    ),
    "CALAMARI_PAUSED": (
        "Calamari's orchestrator is paused: no daemon is deployed, moved or removed.",
        "Run `ceph orch resume`.",
    ),
    # cephadm
    "CEPHADM_FAILED_DAEMON": (
        "A daemon that cephadm manages has failed.",
        "`ceph orch ps` shows which; its log says why (`cephadm logs --name <daemon>`).",
    ),
    "CEPHADM_HOST_CHECK_FAILED": (
        "cephadm cannot manage a host: it is unreachable by ssh, or lacks a prerequisite.",
        "`ceph cephadm check-host <host>` shows the cause.",
    ),
    "CEPHADM_STRAY_DAEMON": (
        "A daemon is running that cephadm does not manage.",
        "Adopt it (`cephadm adopt`), or stop it.",
    ),
    "CEPHADM_STRAY_HOST": (
        "Daemons run on a host that cephadm does not manage.",
        "Add the host (`ceph orch host add`), or move its daemons.",
    ),
    "CEPHADM_PAUSED": ("cephadm is paused.", "Run `ceph orch resume`."),
    "CEPHADM_REFRESH_FAILED": (
        "cephadm could not refresh its inventory of some hosts, so what it shows is stale.",
        "The details say why: usually ssh, or a container that does not start.",
    ),
    "CEPHADM_APPLY_SPEC_FAIL": (
        "cephadm could not apply a service spec.",
        "Correct what the details name, and apply it again: `ceph orch apply -i <file>`.",
    ),
    "CEPHADM_DAEMON_PLACE_FAIL": (
        "cephadm could not deploy a daemon.",
        "The details say on which host and why; `ceph orch ps` shows what runs.",
    ),
    "CEPHADM_AGENT_DOWN": (
        "cephadm's agent on a host does not report.",
        "`ceph orch daemon restart <agent>`; check that the host can reach the manager.",
    ),
    "CEPHADM_CERT_ERROR": (
        "A certificate of a service that cephadm runs is invalid, has expired or is about to.",
        "Replace the certificate that the details name, then `ceph orch reconfig <service>`.",
    ),
    "CEPHADM_CERT_WARNING": (
        "A certificate of a service that cephadm runs expires soon.",
        "Replace the certificate that the details name, then `ceph orch reconfig <service>`.",
    ),
    "HOST_IN_MAINTENANCE": (
        "A host is in cephadm's maintenance mode: its daemons are stopped.",
        "`ceph orch host maintenance exit <host>` when the work is done.",
    ),
    "UPGRADE_EXCEPTION": (
        "The upgrade by cephadm stopped with an error.",
        "`ceph orch upgrade status` and the details say why; then `ceph orch upgrade resume`.",
    ),
    "UPGRADE_FAILED_PULL": (
        "The upgrade by cephadm stopped: the container image cannot be pulled.",
        "Check the image name and that the hosts reach the registry; then"
        " `ceph orch upgrade resume`.",
    ),
    "UPGRADE_OFFLINE_HOST": (
        "The upgrade by cephadm waits for a host that cannot be reached.",
        "Bring the host back, or remove it; then `ceph orch upgrade resume`.",
    ),
    "UPGRADE_NO_STANDBY_MGR": (
        "The upgrade by cephadm needs a standby manager.",
        "Deploy one: `ceph orch apply mgr 2`.",
    ),
    "UPGRADE_REDEPLOY_DAEMON": (
        "The upgrade by cephadm stopped: a daemon could not be started with the new version.",
        "Its log says why; then `ceph orch upgrade resume`.",
    ),
    **{
        f"HARDWARE_{code}": (
            f"A host's management controller reports a faulty {part}.",
            "The details and `ceph orch hardware status` name the part. Put the host into"
            " maintenance if it must be switched off for the repair.",
        )
        for code, part in _HARDWARE.items()
    },
}
