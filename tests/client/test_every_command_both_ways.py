"""Each shared command sends cthulhu the same over REST as over the RPC, and prints the same.

A new command needs a line in LINES, if it has a `run` of its own.
"""

from __future__ import annotations

import argparse
import csv
import io
import re
import shlex
from contextlib import suppress

import msgspec
import pytest

from calamari_agent.protocol.sealing import seal
from calamari_api.catalogue import declarations
from calamari_api.fields import fields_of
from calamari_client.commands import running
from calamari_client.commands.calls import BY_CLUSTER
from calamari_client.commands.command import Command
from calamari_client.commands.subjects import all_commands
from calamari_client.operations import resources
from calamari_rest.roles import Role
from tests.fixtures.web.fake_cthulhu import FSID, REQUEST_ID, Scripted

pytestmark = [pytest.mark.thorough, pytest.mark.usefixtures("web_in_process")]

LINES = """\
pg show 1.a
key list
key accept n1 n2
key reject n1 --fingerprint aa
cluster list
cluster show
cluster label ceph site=berlin old-
fleet
fleet alerts --label site=berlin
fleet incidents
fleet findings
fleet requests
fleet events
search vm 100
report --month 2027-01 --label site=berlin --all
pool list
cluster waits
cluster create n1 --join n2 --address 192.0.2.1
cluster give-up lab --accept-risk cluster_alive
connection create --mon-host 192.0.2.1 --keyring -
connection update 5c3aa5c4-d5d4-4d0a-b8a0-b2a6f3a5d001 --ceph-conf - --name lab
connection check 5c3aa5c4-d5d4-4d0a-b8a0-b2a6f3a5d001
host list
host add n1 --label a --cluster ceph
host label n1 b
host drain n1
host stop-draining n1
host enter-maintenance n1 --force
host exit-maintenance n1
host remove n1
host remove n1 --dead
host with n1 -- true
reservation create n1 --reason kernel
reservation show a
reservation check a
work
work pause --reason storm
work resume
reservation release a --finished --wait
reservation extend a --expires-in 1h
reservation cancel a
reboot show
reboot pause
reboot resume
reboot cancel
service list
service apply -f -
service apply -f - --dry-run
service restart mds.a
service redeploy mds.a
service remove mds.a
daemon list
daemon start osd.1
daemon stop osd.1 --force
daemon restart osd.1 osd.2
daemon reconfigure osd.1 --force
daemon redeploy osd.1
daemon remove osd.1 --force
disk list --wide
disk list --cluster lab
disk zap n1 /dev/mapper/a --uuid 34b86742-0000-4000-8000-000000000000
osd removals
osd remove 1 2 --zap --force
osd replace 1
osd new-disk 1 /dev/sdb
osd max-parallel 3
osd keep 1
plan -f -
apply -f - --plan-id 1a --wait
declared list
declared status lab
declared export lab
declared history lab
declared revert lab 1 --plan-id 1a
declared adopt lab --storage
declared delete lab
declared delete lab --confirm lab
declared release lab
upgrade ls
upgrade start 18.2.7
upgrade start 18.2.7 --types mon --hosts n1 --services mon --limit 1
upgrade pause
upgrade resume
upgrade stop
upgrade status
mgr-module install --replace-backend
mgr-module remove
mgr-module status
pool show a
pool deletion a
pool remove a --confirm a --accept-risk in_use
request list --running --limit 5
request show 1a
request wait 1a
request cancel 1a
rbd top
recovery create a --primary ceph --secondary lab --namespaces p,p/n --target-age 5m
recovery show a
recovery check a --fail-on error
recovery images a
recovery operations a
recovery operations a 1
recovery set-up a
recovery drill a --image p/a --budget 1G
recovery preview a failover --to ceph
recovery switch a --image p/a --image p/n/b
recovery failover a --accept-risk writes_lost --no-wait
recovery failback a --dry-run
recovery resume a
recovery cancel a
s3 key show 'acme$a' --access-key K
s3 key show a
usage load --source s3_user
usage quotas
owners
orphans --from - --complete
pg damaged-objects
problems --label a=b
silence create --host n1 --for 1h --reason a
usage pool a
usage
usage measure a --seconds 5
cephx list
cephx sessions client.a
cephx create client.a --template rbd --pool p --namespace n --data-pool d --vms-pool v --images-pool i --fs f --path / --subvolume-group g
cephx create client.a --mon r --mgr r --osd r --mds r
cephx caps client.a/b --mon '' --osd r
cephx rotate client.a --immediately --key-type aes --accept-risk in_use
cephx commit-key client.a --accept-risk in_use
cephx discard-key client.a
cephx remove client.a --accept-risk in_use
cephx key client.a
cluster status
health
log text --lines 5
osd tree
osd ok-to-stop 1 osd.2
osd safe-to-destroy 1
osd lost 1 --confirm 1
osd destroy 1 --confirm 1 --force
osd purge osd.1 --confirm 1
df
crush map set -f - --prior-version 3
option get osd_max_backfills --daemon osd.1
option set osd/class:hdd osd_max_backfills -
option unset osd/class:hdd mgr/a/b
ceph osd tree -f json-pretty
run rbd ls -l
server log n1
server log n1 ceph/ceph.log --lines 5
service plan -f -
movement show
movement update 1 --backfills-per-osd 3 --window Sat --window Sun
movement pause
movement resume
movement cancel
movement plan change --drain n1 --weight osd.1=2 --rule a=b
osd remove 1 --paced
capacity
checkup --all --fail-on error
finding fix a:b
incident show 1
incident timeline 1
incident report 1 --anonymize
used-by pool a
used-by rbd-image p/a --fresh
""".splitlines()

EXAMPLES = (
    *("p/a@s", "f/g/a", "p/a", "5", "1G", "1h", "1=2", "day", "on", "governance:1d", "iops_limit=5", "none"),
)  # fmt: skip
"""An argument gets the first that it takes, unless it has choices or VALUES has its field."""
IDS = "1", "a", "1.1", "osd.1", "A", "n1:sdb", "1.a", "1.a.a", "0123abcd", "full"
VALUES = {
    **dict.fromkeys(("start", "since", "until", "at"), "2030-01-31T02:00:00+00:00"),
    **dict.fromkeys(("items", "steps", "args"), "[]"),
    "rate_limit": "read_ops=5",
    "daemon": "osd.1",
    "label": "a=b",
    "ca_certificate": "/dev/null",
    "changes": '[{"method": "PATCH", "path": "osd/1", "body": {"in": false}}]',
}
VERDICT = {"state": "ok", "reason": ""}
ROW = {
    **dict.fromkeys(("why", "error_message", "difference", "text", "vendor", "model"), ""),
    **dict.fromkeys(("name", "display_name", "service", "path", "addr", "kind", "type"), "a"),
    **dict.fromkeys(("status", "phase", "outcome", "placement", "headline", "host"), "a"),
    **dict.fromkeys(("version", "size", "min_size", "osd", "running", "max_parallel_osds"), 1),
    **dict.fromkeys(("labels", "daemons", "plan", "removes", "notes", "adds", "osds"), ()),
    **dict.fromkeys(("conditions", "drift", "versions", "hosts", "working", "sessions"), ()),
    **dict.fromkeys(("parts", "sources", "consumers", "results", "waiting"), ()),
    **dict.fromkeys(("error", "upgrade", "health", "stale", "in_use"), False),
    **dict.fromkeys(("id", "fingerprint", "identity", "plan_id", "new_disk", "disk"), "1"),
    **{"fsid": FSID, "caps": {"mon": "r"}, "document": {}, "state": "Ready", "count": 0},
    **dict.fromkeys(("lists", "candidates", "missing", "gaps", "details"), ()),
    **{"dependents": (), "counts": {}, "unknown": (), "hidden": (), "confirm": None},
    **{
        "age": 1,
        "lines": "",
        "out": "",
        "err": "",
        "items": (),
        "bucket_type": "a",
        "weight": 1,
        "estimate": None,
        "cache_pool": "a",
    },
    **{"stats": {}, "stats_by_class": {}, "pools": (), "bytes_to_move": 0, "new_disks": ()},
    **{"warnings": (), "imbalance_bytes": 0, "bytes_moved": 0, "bytes_left": 0},
    **dict.fromkeys(("verdict", "health_verdict"), VERDICT),
    "request_id": REQUEST_ID,
}
CLUSTER = ROW | {"id": FSID, "name": "ceph", "display_name": "ceph", "labels": {}}
UNENDED = ROW | {"id": FSID, "ended_at": None, "is_overdue": False}
CAPACITY = "raw_used_bytes", "raw_bytes", "stored_bytes", "safe_bytes", "safe_reached_at"
MAPS = "monmap", "mgrmap", "osdmap", "pgmap"
LISTS = {
    "cluster": [CLUSTER],
    "fleet": [CLUSTER | {"host_verdict": VERDICT, "attention": []} | dict.fromkeys(CAPACITY)],
    "cluster_spec": [ROW | {"id": "lab"}],
    "pool": [ROW | {"pg_num": 8, "applications": []}],
    **{
        name: [ROW]
        for name in ("key", "host", "movement", "osd_removal", "service_plan", "service_file")
    },
    **{name: ROW for name, it in resources().items() if "singleton" in it or "paginated" in it},
    **{name: [ROW] for name, it in resources().items() if it.get("named_by") and name != "pool"},
    "host_reservation": [UNENDED],
    "rolling_reboot": [UNENDED],
    "search": {"hits": [], "count": 0, "gaps": []},
    "rbd_load": {"state": "idle"},
    "breakdown": {"raw": [], "breakdown": [], "pools": [], "stored_bytes": 0},
    "damaged_object": {"objects": [], "gaps": []},
    "config_option": [ROW | {"section": "osd", "mask": "", "secret": False, "value": "1"}],
    "status": {
        "health": {"status": ""},
        "verdict": VERDICT,
        "quorum_names": [],
        **dict.fromkeys(MAPS, ROW),
    },
}
RECOVERY_OPERATION = ROW | {
    **{"state": "complete", "images": [], "risks": [], "to": FSID},
    "ended_at": "2030-01-31T02:00:00+00:00",
}
RECOVERY_PLAN = ROW | {
    **dict.fromkeys(("primary", "secondary", "active", "primary_name", "secondary_name"), "a"),
    **dict.fromkeys(("namespaces", "excluded", "checks", "directory_copies", "zone_copies"), ()),
    **dict.fromkeys(("images", "target_age", "drill_every", "drill_budget"), 1),
    **dict.fromkeys(("oldest_copy", "last_drill", "read_at", "operation", "mirrors_new_images")),
}
LISTED_DETAILS = ("history", "clients", "usage", "mirror_status", "access", "mount")


def reply_to(call, calls):
    """One row has the fields that any command reads."""
    parts = call.path.removeprefix("/v1/").removeprefix(f"cluster/{FSID}/").split("/")
    if parts[0].endswith("_key"):
        sealed = seal({"key": "secret", "secret_key": "secret"}, call.body["public_key"])
        more = {"conf": "", "pending": False, "access_key": "K", "endpoints": ["http://a"]}
        return {"sealed": sealed, **more}
    if parts == ["silence"] and call.method == "POST":
        return ROW | dict.fromkeys(("starts_at", "ends_at"), "2030-01-31T02:00:00+00:00")
    if parts == ["measurement"] and call.method == "POST":
        return {"id": 1, "state": "complete", "message": None}
    if parts == ["recovery_plan"] and call.method == "POST":
        return RECOVERY_PLAN
    if len(parts) == 1 and (call.method == "GET" or parts[0].startswith("service_")):
        return LISTS.get(parts[0], [])
    if parts == ["cluster", FSID]:
        return CLUSTER
    if parts[0] == "cli":
        return {"out": "", "err": "", "status": 0}
    if parts[0] == "request":
        return ROW | {"state": "complete", "next": 0, "total": 0}
    if parts[0] == "connection":
        return ROW | {"profile": "manage", "problems": [{"message": "Skew", "fix": "Use NTP"}]}
    if parts[0] == "incident":
        lists = dict.fromkeys(("signs", "suspects", "damaged"), ())
        texts = {"opened_at": "2030-01-31T02:00:00+00:00", "conclusion": "", "markdown": "a\n"}
        return [] if parts[-1] == "timeline" else ROW | lists | texts | {"ended_at": None}
    if parts[0] == "finding":
        return ROW | {"fix": {"method": "PATCH", "path": "pool/1", "body": {"min_size": 2}}}
    if parts[0] == "host_reservation":
        is_released = any(each.path.endswith("release") for each in calls)
        return UNENDED | {"state": "complete" if is_released else "granted"}
    if parts[0] == "work_pause":
        return {"id": FSID, "cluster": "ceph", "paused": False}
    if parts[0] == "recovery_plan":
        replies = {"images": [], "operations": [RECOVERY_OPERATION], "check": RECOVERY_PLAN}
        return replies.get(parts[-1], RECOVERY_OPERATION) if parts[2:] else RECOVERY_PLAN
    if parts[0] == "disk":
        return ROW | {"id": "n1:dm-1"}
    removed = any(each.path.endswith("remove_module") for each in calls)
    module = {"state": "absent" if removed else "connected", "mgr": "", "stale": False, "why": ""}
    return [] if parts[-1] in LISTED_DETAILS else ROW | {"mgr_module": module, "upgrade": None}


def shared_commands():
    return [
        each
        for each in all_commands(running.SUBJECTS)
        if "rest_only" not in resources().get(each.resource, {}) and each.words != "mgr-module link"
    ]


def value_of(command: Command, argument):
    field = argument.fields[0]
    chosen = VALUES.get(field)
    if isinstance(choices := argument.more.get("offers"), list) and not chosen:
        return choices[0]
    if chosen:
        return chosen
    if field == "id" and argument.parse.__name__ == "text" and argument.word != "--id":
        if command.resource in BY_CLUSTER:
            return "ceph"
        if resources()[command.resource].get("named_by"):
            return "a"
        pattern = declarations()[command.resource].id_pattern
        return next(it for it in IDS if re.fullmatch(pattern, it))
    with suppress(argparse.ArgumentTypeError):
        if argument.parse("a") in ("a", ["a"]):
            return "a"
    for example in EXAMPLES:
        with suppress(argparse.ArgumentTypeError):
            argument.parse(example)
            return example
    raise AssertionError(f"No example fits {argument.word} of {command.words}")


def with_every_argument(command: Command):
    typed, known = [], command.declared.get("fields", {})
    for each in command.all_arguments:
        is_secret = each.fields and "secret" in known.get(each.fields[0], {})
        if not is_secret and each.word != "--defaults":
            typed += each.word.split()[:1] if each.word.startswith("--") else []
            typed += [value_of(command, each)] if each.parse else []
    return f"{command.words} {shlex.join(typed)}"


def test_every_command_has_a_line():
    for each in shared_commands():
        words = "used-by" if each.resource == "used_by" else each.words
        assert not each.run or any(f"{line} ".startswith(f"{words} ") for line in LINES), words


def of_the_right_types(kind, body, method):
    """The examples need not be within the limits, which are the same for both programs."""
    assert body.keys() <= {each.name for each in fields_of(kind)}
    msgspec.convert(body, kind)
    return body


def normal(call):
    """The API adds `__eq` to a filter and respells a time, and each secret is sealed for another key."""
    body = {name: it for name, it in (call.body or {}).items() if name != "public_key"}
    body.setdefault("hidden_scopes", [])  # only the web process sends it
    query = sorted((name.removesuffix("__eq"), it.replace(" ", "T")) for name, it in call.query)
    return call.method, call.path, query, body


@pytest.mark.slow
@pytest.mark.blocking
def test_both_programs_send_and_print_the_same(cthulhu, act_as, typed, monkeypatch, tmp_path):
    config = tmp_path / "calamari.conf"
    config.write_text(
        f"[calamari]\nstate_dir = {tmp_path}\n[cthulhu]\nrpc_socket = {cthulhu.socket_path}\n"
    )
    monkeypatch.setenv("CALAMARI_CONFIG", str(config))
    monkeypatch.setattr(cthulhu, "_default", lambda it: Scripted(200, reply_to(it, cthulhu.calls)))
    monkeypatch.setattr("calamari_client.client.Client._wait_for_the_server", lambda _: None)
    monkeypatch.setattr("calamari_rest.serializers.validated", of_the_right_types)
    act_as(Role.SUPERUSER)
    generated = [with_every_argument(each) for each in shared_commands() if not each.run]
    differences = []
    for line in LINES + generated:
        seen = []
        for program in ("calamari-ctl", "calamari"):
            cthulhu.reset()
            ran = typed(f"{program} --json {line}", stdin="name: lab\n")
            if ran.status != 0:
                differences.append(f"{program} {line}: {ran.err[-300:]}")
                break
            assert "secret" not in ran.err
            seen.append(([normal(call) for call in cthulhu.calls], ran.json))
        cthulhu.reset()
        ran = typed(f"calamari-ctl -o csv {line}", stdin="name: lab\n")
        if ran.status != 0 or len({*map(len, csv.reader(io.StringIO(ran.out)))}) > 1:
            differences.append(f"{line} prints no CSV: {ran.out[:100]} {ran.err[-300:]}")
        if len(seen) == 2 and seen[0] != seen[1]:
            differences.append(f"{line}: {seen[0][0][-1]} != {seen[1][0][-1]}")
    assert not differences, "\n".join(differences)
