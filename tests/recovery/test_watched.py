"""A real cephfs-mirror and a real second zone: a plan shows their true age, and alerts on it."""

from __future__ import annotations

import time
from datetime import datetime

import pytest

from cthulhu.base import timers
from tests.fixtures.two_sites import two_sites

from .file_mirror import SOURCE, TARGET, file_mirror, in_filesystem
from .plans import Plan
from .second_zone import BUCKET, second_zone

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(1500)]

RULE = "Recovery plan is not ready"
DIRECTORY = f"{SOURCE}:/projects"
LOG_WINDOW_SECONDS = 30
WAIT_SECONDS = 300


@pytest.fixture(scope="module")
def sites(new_path):
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv(timers.VARIABLE, "0.25")
        with two_sites(new_path("sites")) as (berlin, munich):
            shorten_alert(berlin.server)
            yield berlin, munich


@pytest.fixture(scope="module")
def mirror(sites):
    with file_mirror(*sites) as made:
        yield made


@pytest.fixture(scope="module")
def zones(sites):
    with second_zone(*sites) as made:
        yield made


def shorten_alert(server) -> None:
    (rule,) = (rule for rule in server.admin.rows("alert_rule") if rule["name"] == RULE)
    assert server.admin.patch(f"alert_rule/{rule['id']}", {"lasting": 0}).status_code == 200


def set_target_age(plan: Plan, seconds: int) -> None:
    reply = plan.server.admin.patch(f"recovery_plan/{plan.name}", {"target_age": seconds})
    assert reply.status_code == 200, reply


def wait_for_copy(plan: Plan, name: str, state: str, reason: str = "", after: float = 0) -> float:
    """Wait for this verdict, and return the copy's time, or 0."""
    seen = []

    def matching():
        row = plan.get()
        for copy in (*row["directory_copies"], *row["zone_copies"]):
            if copy["name"] != name:
                continue
            if copy not in seen:
                seen.append(copy)
                print(time.strftime("%T"), copy)
            shown = copy["copy_time"]
            seconds = datetime.fromisoformat(shown).timestamp() if shown else 0
            verdict = copy["verdict"]
            if verdict["state"] == state and reason in verdict["reason"] and seconds >= after:
                return [seconds]
        return None

    return plan.server.wait_for(matching, WAIT_SECONDS, 2, why=f"{name}: {state} {reason}")[0]


def wait_for_alert(plan: Plan, is_firing: bool = True) -> None:
    def is_as_wanted() -> bool:
        alerts = plan.server.admin.rows(plan.munich.path("alert"))
        names = [alert["object_name"] for alert in alerts if alert["name"] == RULE]
        return (plan.name in names) is is_firing

    plan.server.wait_for(is_as_wanted, WAIT_SECONDS, 2, why=f"the alert of {plan.name}")


def test_a_zone_whose_sync_never_began_raises_the_alert(sites, zones):
    assert "data is caught up with source" in zones.second.admin("sync", "status")
    plan = Plan.create(*sites, "objects", namespaces=[], zones=["munich", "default"])

    assert not wait_for_copy(plan, "munich", "warning", "data sync from berlin has never begun")
    assert not wait_for_copy(plan, "default", "warning", "munich has no such zone")
    assert "default" not in zones.second.admin("zone", "list").partition('"zones"')[2]
    assert plan.server.admin.patch("recovery_plan/objects", {"zones": ["munich"]}).json()
    wait_for_alert(plan)


def test_a_zone_with_a_bucket_that_is_not_synced_is_not_called_current(sites, zones):
    plan, bucket = Plan(*sites, "objects"), f"--bucket={BUCKET}"
    zones.second.start()
    wait_for_copy(plan, "munich", "ok")
    zones.master.admin("bucket", "sync", "disable", bucket)
    wait_for_copy(plan, "munich", "unknown", f"may lack the objects of {BUCKET}")
    zones.master.admin("bucket", "sync", "enable", bucket)
    wait_for_copy(plan, "munich", "ok")
    zones.master.admin("sync", "group", "create", bucket, "--group-id=no", "--status=forbidden")
    wait_for_copy(plan, "munich", "unknown", f"may lack the objects of {BUCKET}")
    zones.master.admin("sync", "group", "remove", bucket, "--group-id=no")
    wait_for_copy(plan, "munich", "ok")
    zones.second.kill()


def test_a_stopped_zone_raises_the_alert_with_its_true_age(sites, zones):
    plan = Plan(*sites, "objects")
    zones.second.start()
    _, written = zones.put("first")
    wait_for_copy(plan, "munich", "ok", after=written)
    assert zones.has_copy("first")
    wait_for_alert(plan, is_firing=False)

    zones.second.kill()
    began, ended = zones.put("missing")
    zones.put("also-missing")
    set_target_age(plan, 60)

    shown = wait_for_copy(plan, "munich", "warning", "data sync from berlin is behind")
    print(f"The zone is shown {began - shown:.1f} s older than it is")
    assert began - LOG_WINDOW_SECONDS - 1 <= shown <= ended
    wait_for_alert(plan)


def test_a_zone_that_lacks_only_a_user_is_late(sites, zones):
    plan = Plan(*sites, "objects")
    set_target_age(plan, 900)
    zones.second.start()
    wait_for_copy(plan, "munich", "ok", after=time.time() - LOG_WINDOW_SECONDS)
    assert zones.has_copy("also-missing")

    zones.second.kill()
    zones.master.admin("user", "create", "--uid=bob", "--display-name=Bob")
    created = time.time()
    set_target_age(plan, 60)

    assert wait_for_copy(plan, "munich", "warning", "metadata sync from berlin is behind") < created


def test_a_copy_is_ok_only_with_the_files_of_a_renamed_directory(sites, mirror):
    name = f"{SOURCE}:/moving"
    in_filesystem(sites[0], SOURCE, "write('/moving/old/file', 'data')")
    mirror.command("add", SOURCE, "/moving")
    plan = Plan.create(*sites, "renamed", namespaces=[], directories=[name])
    mirror.snapshot("/moving", "before")
    wait_for_copy(plan, name, "ok")
    in_filesystem(sites[0], SOURCE, "fs.rename('/moving/old', '/moving/new')")
    began, _ = mirror.snapshot("/moving", "after")
    mirror.wait_for_copy("/moving", "after")
    # It depends on the release whether cephfs-mirror loses the file
    if not in_filesystem(sites[1], TARGET, "exists('/moving/.snap/after/new/file')"):
        wait_for_copy(plan, name, "warning", "Its copy has 2 files, which are not the 3", began)
        in_filesystem(sites[0], SOURCE, "fs.utime('/moving/new/file')")
        began, _ = mirror.snapshot("/moving", "touched")
    wait_for_copy(plan, name, "ok", after=began)
    plan.delete()


def test_a_stopped_cephfs_mirror_raises_the_alert_with_the_true_age(sites, mirror):
    in_filesystem(sites[0], SOURCE, "write('/projects/a', 'data') or write('/other/a', 'data')")
    mirror.command("add", SOURCE, "/projects")
    others = {
        f"{SOURCE}:/other": "It is not mirrored",
        f"{SOURCE}:/missing": "The directory does not exist",
        "missing:/projects": "berlin has no file system missing",
    }
    plan = Plan.create(*sites, "files", namespaces=[], directories=[DIRECTORY, *others])
    for name, reason in {DIRECTORY: "It has no snapshot", **others}.items():
        assert not wait_for_copy(plan, name, "warning", reason)
    assert plan.server.admin.patch("recovery_plan/files", {"directories": [DIRECTORY]}).json()

    began, ended = mirror.snapshot("/projects", "copied")
    assert began <= wait_for_copy(plan, DIRECTORY, "ok") <= ended
    wait_for_alert(plan, is_firing=False)

    mirror.stop()
    mirror.snapshot("/projects", "not-copied")
    in_filesystem(sites[1], TARGET, "snapshot('/projects', 'not-copied')")
    set_target_age(plan, 60)

    shown = wait_for_copy(plan, DIRECTORY, "warning", "No cephfs-mirror daemon is running")
    print(f"The directory is shown {shown - began:.3f} s after its snapshot began")
    assert began <= shown <= ended
    wait_for_alert(plan)


def test_late_copies_stay_warnings_without_the_primary_cluster_and_after_a_restart(sites, zones):
    files, objects = Plan(*sites, "files"), Plan(*sites, "objects")
    copies = (files, DIRECTORY), (objects, "munich")
    before = [wait_for_copy(plan, name, "warning") for plan, name in copies]

    zones.master.kill()
    sites[0].lose()
    files.server.restart("cthulhu")

    lost = "berlin cannot be read"
    assert [wait_for_copy(plan, name, "warning", lost) for plan, name in copies] == before
