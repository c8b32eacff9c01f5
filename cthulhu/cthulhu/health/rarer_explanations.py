"""Health checks that one meets rarely, in plain words: stretched clusters, failing sites, single
clients of file systems, upgrades by cephadm. `explanations` has the others."""

from __future__ import annotations

RARER: dict[str, tuple[str, str]] = {
    "MON_NETSPLIT": (
        "Some monitors do not hear some others, though all run: the network between them is cut.",
        "Look at the network between the sites or racks that the details name.",
    ),
    "MON_LOCATION_NOT_SET": (
        "Stretch mode is on, but a monitor was not told in which site it is.",
        "Run `ceph mon set_location <mon> <type>=<site>` for it.",
    ),
    "AUTH_BAD_CAPS": (
        "A client's or daemon's key has capabilities that make no sense: it may be refused"
        " where it should be let in, or the other way round.",
        "See the details, and set them anew: `ceph auth caps <entity> <caps>`.",
    ),
    "AUTH_INSECURE_KEYS_ALLOWED": (
        "Keys of the old kind (aes) can still log in. Newer releases have a stronger kind.",
        "Rotate the keys that the details name; when none is left, forbid the old kind.",
    ),
    "AUTH_INSECURE_KEYS_CREATABLE": (
        "The monitors still make keys of the old kind (aes).",
        "Allow only the new kind once all clients can read it.",
    ),
    "AUTH_INSECURE_SERVICE_TICKETS": (
        "The daemons' tickets are still encrypted in the old way (aes).",
        "Switch them over once all clients and daemons are new enough.",
    ),
    "AUTH_EMERGENCY_CIPHERS_SET": (
        "Ciphers for an emergency are allowed, which weakens every login.",
        "Take them back as soon as the emergency is over.",
    ),
    "MDS_CLIENTS_LAGGY_MANY": (
        "Many clients of a file system do not answer its metadata server, perhaps because OSDs"
        " are slow.",
        "See to slow OSDs first, then to the clients that the details name.",
    ),
    "NVMEOF_GATEWAY_DELETING": (
        "An NVMe-oF gateway is being deleted, and still serves namespaces.",
        "Wait until the others have taken over; if it lasts, see their logs.",
    ),
    "CALAMARI_UNREACHABLE": (
        "Calamari's module in the manager cannot reach Calamari. The cluster works on, but `ceph orch` does not.",
        "See `calamari-ctl status` on the server, and the firewalls between it and the manager.",
    ),
    "CALAMARI_HOST_SILENT": (
        "A host has stopped reporting to Calamari. Its daemons may still run.",
        "See whether the host is up, and salt-minion there.",
    ),
    "CALAMARI_FAILED_DAEMON": (
        "A daemon that Calamari runs has ended with an error.",
        "Its page has its last words. Repair the cause, and start it.",
    ),
    "CALAMARI_PAUSED": (
        "Calamari's orchestrator is paused: no daemon is made, moved or removed.",
        "Run `ceph orch resume`.",
    ),
    "DASHBOARD_DEBUG": (
        "The Ceph Dashboard runs in debug mode: errors show their insides to everybody who"
        " sees them.",
        "`ceph dashboard debug disable`.",
    ),
    "RECENT_MGR_MODULE_CRASH": (
        "A module of the manager crashed lately, and nobody has said to have seen it.",
        "`ceph crash ls-new`, `ceph crash info <id>`; then `ceph crash archive <id>`.",
    ),
    "OSD_CHASSIS_DOWN": (
        "All OSDs of a chassis are down.",
        "Look at what its hosts have in common: power, network.",
    ),
    "OSD_ROW_DOWN": (
        "All OSDs of a row of racks are down.",
        "Look at what its racks have in common: power, network.",
    ),
    "OSD_ROOM_DOWN": (
        "All OSDs of a room are down.",
        "Look at its power, cooling and network.",
    ),
    "OSD_DATACENTER_DOWN": (
        "All OSDs of a data centre are down.",
        "Look at the lines between the data centres first, then at its power.",
    ),
    "OSD_NO_DOWN_OUT_INTERVAL": (
        "OSDs that stay down are never marked out by themselves (mon_osd_down_out_interval is"
        " 0): lost copies are not made again.",
        "Set the interval to 600 s or so, or mark such OSDs out yourself.",
    ),
    "OSD_NO_SORTBITWISE": (
        "The cluster still uses an order of objects from before Jewel.",
        "`ceph osd set sortbitwise`.",
    ),
    "OSD_FILESTORE": (
        "OSDs use FileStore, which newer releases do not support any more.",
        "Make them anew with BlueStore, one after the other.",
    ),
    "OLD_CRUSH_STRAW_CALC_VERSION": (
        "The CRUSH map computes the weights of straw buckets in an old, less exact way.",
        "`ceph osd crush set-tunable straw_calc_version 1`; it may move some data.",
    ),
    "TOO_FEW_OSDS": (
        "There are fewer OSDs than the copies that pools keep by default: not every copy has"
        " a place.",
        "Add OSDs, or lower osd_pool_default_size.",
    ),
    "BLUESTORE_NO_PER_PG_OMAP": (
        "OSDs made before Pacific keep key-value data in a form that makes removing placement"
        " groups slow.",
        "Stop one OSD at a time and run `ceph-bluestore-tool repair` on it.",
    ),
    "BLUESTORE_NO_COMPRESSION": (
        "An OSD cannot load the compression that is set for it: it writes data uncompressed.",
        "Install the same packages of Ceph on its host as on the others, and restart it.",
    ),
    "BLUESTORE_SPURIOUS_READ_ERRORS": (
        "An OSD's disk gave wrong data that was right when it was read again.",
        "Update the kernel and the controller's firmware; replace the disk if it goes on.",
    ),
    "BLUESTORE_FRAGMENTATION": (
        "The free space of an OSD lies in many small pieces, which makes it slower.",
        "Give it more free space; if it stays slow, make that OSD anew.",
    ),
    "BLUESTORE_FREE_FRAGMENTATION": (
        "The free space of an OSD lies in many small pieces, which makes it slower.",
        "Give it more free space; if it stays slow, make that OSD anew.",
    ),
    "BLOCK_DEVICE_STALLED_READ_ALERT": (
        "Reads from an OSD's disk stalled several times within a day.",
        "Look at the disk's own report (smartctl) and the kernel's log; replace it if it is"
        " alone in this.",
    ),
    "DB_DEVICE_STALLED_READ_ALERT": (
        "Reads from the device that holds an OSD's database stalled several times within a day.",
        "Look at that device: all OSDs that share it become slow with it.",
    ),
    "WAL_DEVICE_STALLED_READ_ALERT": (
        "Reads from the device that holds an OSD's write-ahead log stalled several times"
        " within a day.",
        "Look at that device: all OSDs that share it become slow with it.",
    ),
    "DEVICE_HEALTH_TOOMANY": (
        "So many disks are expected to fail that they cannot all be marked out without"
        " filling the others.",
        "Add disks, then replace those that the details name.",
    ),
    "SMALLER_PGP_NUM": (
        "A pool was split into more placement groups, but pgp_num still keeps them together.",
        "Set pgp_num to pg_num; data is moved then.",
    ),
    "MANY_OBJECTS_PER_PG": (
        "A pool has far more objects in each placement group than the others.",
        "Raise its pg_num, or set its autoscale mode to on.",
    ),
    "POOL_SCRUB_FLAGS": (
        "Scrubs are switched off for some pools: damage there is not found.",
        "`ceph osd pool set <pool> noscrub 0` and `nodeep-scrub 0` when it is not needed any more.",
    ),
    "CACHE_POOL_NO_HIT_SET": (
        "A cache pool does not count which objects are used, and so cannot tell which to keep.",
        "Set hit_set_type, hit_set_period and hit_set_count of that pool.",
    ),
    "DEGRADED_STRETCH_MODE": (
        "One site of a stretched cluster is lost: the other one serves alone, with fewer copies.",
        "Bring the lost site back. The cluster recovers by itself then.",
    ),
    "INCORRECT_NUM_BUCKETS_STRETCH_MODE": (
        "Stretch mode needs exactly two sites in the CRUSH map; there are more, or fewer.",
        "Move hosts so that all lie in one of the two sites.",
    ),
    "UNEVEN_WEIGHTS_STRETCH_MODE": (
        "The two sites of a stretched cluster differ in weight: the smaller one fills up first.",
        "Even out the weights of the two sites.",
    ),
    "STRETCH_MODE_BUCKET_WEIGHT_IMBALANCE": (
        "The two sites of a stretched cluster differ in weight: the smaller one fills up first.",
        "Even out the weights of the two sites.",
    ),
    "NONEXISTENT_MON_CRUSH_LOC_STRETCH_MODE": (
        "A monitor of a stretched cluster is said to be in a site that the CRUSH map does not"
        " have.",
        "Correct it: `ceph mon set_location <mon> <type>=<site>`.",
    ),
    "MDS_UP_LESS_THAN_MAX": (
        "A file system has fewer active metadata servers than it asks for.",
        "Start more MDS daemons, or lower max_mds.",
    ),
    "MDS_READ_ONLY": (
        "A metadata server could not write its metadata and lets nobody change anything any more.",
        "Find out in its log why writing failed, mend that, and restart it.",
    ),
    "MDS_CLIENT_RECALL": (
        "A client does not give back capabilities that the metadata server recalls: its cache"
        " grows.",
        "See what that client does; upgrade it. If it does not help, evict it.",
    ),
    "MDS_CLIENT_RECALL_MANY": (
        "Many clients do not give back capabilities that the metadata server recalls.",
        "Give the metadata server more memory for its cache, or add active ones.",
    ),
    "MDS_CLIENT_LATE_RELEASE_MANY": (
        "Many clients are late in giving back what the metadata server asks them to release.",
        "Look at the network between them and the cluster; upgrade old clients.",
    ),
    "MDS_CLIENT_OLDEST_TID": (
        "A client does not say which of its requests are done; the metadata server must"
        " remember them all.",
        "Upgrade that client, or mount the file system anew there.",
    ),
    "MDS_CLIENT_OLDEST_TID_MANY": (
        "Many clients do not say which of their requests are done.",
        "Upgrade those clients.",
    ),
    "MDS_CLIENTS_LAGGY": (
        "Clients of a file system are slow because OSDs are; they are therefore not evicted.",
        "Find the slow OSDs.",
    ),
    "MDS_CLIENTS_BROKEN_ROOTSQUASH": (
        "Clients that do not understand root_squash are connected: they may lose what they write.",
        "Upgrade those clients, or take root_squash out of their capabilities.",
    ),
    "MDS_ESTIMATED_REPLAY_TIME": (
        "A metadata server that starts is reading a long journal; the details say how long it"
        " takes.",
        "Wait. Do not restart it: it would begin anew.",
    ),
    "FS_INLINE_DATA_DEPRECATED": (
        "A file system keeps small files within their metadata, which is no longer supported.",
        "Switch it off: `ceph fs set <fs> inline_data false`.",
    ),
    "CEPHADM_REFRESH_FAILED": (
        "cephadm could not learn what runs on some hosts: what it shows of them is old.",
        "The details say why: mostly ssh, or a container that does not start.",
    ),
    "CEPHADM_APPLY_SPEC_FAIL": (
        "cephadm could not carry out a specification of a service.",
        "Correct what the details name, and apply it again: `ceph orch apply -i <file>`.",
    ),
    "CEPHADM_DAEMON_PLACE_FAIL": (
        "cephadm could not start a daemon where it should be.",
        "The details say on which host and why; `ceph orch ps` shows what runs.",
    ),
    "CEPHADM_AGENT_DOWN": (
        "The agent of cephadm on a host does not report.",
        "`ceph orch daemon restart <agent>`; see whether the host reaches the manager.",
    ),
    "HOST_IN_MAINTENANCE": (
        "A host is in cephadm's maintenance mode: its daemons are stopped.",
        "`ceph orch host maintenance exit <host>` when the work is done.",
    ),
    "UPGRADE_EXCEPTION": (
        "The upgrade by cephadm stopped with an error.",
        "`ceph orch upgrade status` and the details say why; `ceph orch upgrade resume` goes on.",
    ),
    "UPGRADE_FAILED_PULL": (
        "The upgrade by cephadm stopped: the container image cannot be fetched.",
        "See whether the hosts reach the registry and the image's name is right; then `ceph"
        " orch upgrade resume`.",
    ),
    "UPGRADE_OFFLINE_HOST": (
        "The upgrade by cephadm waits for a host that cannot be reached.",
        "Bring the host back, or remove it; then `ceph orch upgrade resume`.",
    ),
    "UPGRADE_NO_STANDBY_MGR": (
        "The upgrade by cephadm needs a second manager, which is not there.",
        "Place another one: `ceph orch apply mgr 2`.",
    ),
    "UPGRADE_REDEPLOY_DAEMON": (
        "The upgrade by cephadm stopped: a daemon could not be started with the new version.",
        "Its log says why; then `ceph orch upgrade resume`.",
    ),
    "NVMEOF_GATEWAY_DOWN": (
        "An NVMe-oF gateway does not answer; clients go by the others of its group.",
        "See its log, and start it again: `ceph orch daemon restart <daemon>`.",
    ),
    "NVMEOF_SINGLE_GATEWAY": (
        "A group of NVMe-oF gateways has one member only: nothing takes over when it fails.",
        "Add a second gateway to the group.",
    ),
    "AUTH_INSECURE_CLIENT_KEY_TYPE": (
        "Some clients have keys of the old, weaker kind.",
        "Upgrade whatever uses the keys that the details name, then replace them with keys of the type aes256k. Older clients cannot read those.",
    ),
    "AUTH_INSECURE_SERVICE_KEY_TYPE": (
        "Some daemons have keys of the old, weaker kind.",
        "Upgrade whatever uses the keys that the details name, then replace them with keys of the type aes256k. Older clients cannot read those.",
    ),
    "AUTH_INSECURE_ROTATING_SERVICE_KEY_TYPE": (
        "The short-lived keys that monitors share with other daemons are still of the old, weaker kind.",
        "Once service tickets use aes256k, wait until the old keys have expired.",
    ),
    "CEPHADM_CERT_ERROR": (
        "A certificate of a service that cephadm runs is invalid, has expired or is about to.",
        "Replace the certificate that the details name, then `ceph orch reconfig <service>`.",
    ),
    "CEPHADM_CERT_WARNING": (
        "A certificate of a service that cephadm runs expires soon.",
        "Replace the certificate that the details name, then `ceph orch reconfig <service>`.",
    ),
    **{
        f"HARDWARE_{code}": (
            f"A host's management controller reports a faulty {part}.",
            "The details and `ceph orch hardware status` name the part. Put the host into maintenance if it must be switched off for the repair.",
        )
        for code, part in {
            "STORAGE": "disk",
            "MEMORY": "memory module",
            "PROCESSORS": "processor",
            "NETWORK": "network card",
            "POWER": "power supply",
            "FANS": "fan",
        }.items()
    },
}
"""Code to meaning and advice."""
