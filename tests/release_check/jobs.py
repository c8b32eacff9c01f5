"""What the release check runs. A new feature adds its long tests here."""

from __future__ import annotations

from .runner import Job

CACHE = "/var/cache/calamari"
SUITES = {20: "forky", 18: "trixie"}

MAKE_TEST = Job(
    "make-test",
    "make-test",
    'exec make test ARGS="$REPORT"',
    25,
    {"CALAMARI_SEED": "0"},  # the same cases as in continuous integration
)

BLOCK = """
    tests/integration/test_rbd_*.py tests/integration/test_busiest_images.py
    tests/integration/test_cephx_users*.py tests/integration/test_pool_dependents.py
"""
FILE = """
    tests/integration/test_filesystems.py tests/integration/test_fs_schedule*.py
    tests/integration/test_subvolumes.py tests/integration/test_one_field_of_files.py
    tests/integration/test_nfs_*.py tests/integration/test_foreign_nfs_exports.py
"""
OBJECT = " tests/integration/test_s3*.py "
SAFEGUARDS = """
    tests/integration/test_if_match*.py tests/integration/test_confirmations_send_if_match.py
    tests/integration/test_used_by.py tests/integration/test_secrets.py
"""
PAGES_WITH_SAFEGUARDS = """
    tests/ui/test_changes_apply_to_what_was_shown.py tests/ui/test_foreign_images.py
    tests/ui/test_page_mirroring.py tests/ui/test_public_buckets.py tests/ui/test_used_by.py
    tests/ui/test_limited_user.py tests/ui/test_behind_nginx.py
"""
ON_MANAGED_HOSTS = "tests/long/test_mirrored_clusters.py tests/long/test_secrets_in_specs.py"
SEVERAL_KINDS_OF_STORAGE = """
    tests/integration/test_load.py tests/integration/test_quotas.py
    tests/integration/test_pool_contents.py tests/integration/test_declared_*.py
    tests/integration/test_fresh_read.py
"""
PAGES = """
    tests/ui/test_page_images.py tests/ui/test_page_cephx.py tests/ui/test_page_filesystems.py
    tests/ui/test_page_subvolumes.py tests/ui/test_page_nfs.py tests/ui/test_page_s3.py
    tests/ui/test_page_load.py tests/ui/test_fresh_read.py
"""
ONE_TEST_OF_EACH_PAGE = """
    tests/ui/test_storage_pages.py
    tests/ui/test_page_images.py::test_an_image_is_created_found_by_its_owner_and_survives_a_reload
    tests/ui/test_page_cephx.py::test_a_user_is_created_downloaded_changed_rotated_and_deleted
"""
COMMAND_LINE = """
    tests/long/test_command_line.py tests/long/test_client_alone.py tests/api/test_new_resource.py
"""
CONNECTIONS = """
    tests/connections/test_connected_cluster.py tests/connections/test_faults_are_named.py
    tests/connections/test_life_of_a_connection.py
"""
SERIES = """
    tests/long/test_connected_graphs.py tests/long/test_prometheus_rules.py
    tests/long/test_prometheus_as_ceph.py
"""
PAGES_OF_CONNECTIONS = "tests/ui/test_page_connections.py tests/ui/test_foreign_orchestrator.py"
CONFINED = "an_image_cannot"
"""Only programs below /usr are confined, so this test needs the installed Ceph."""
IMAGE = "tests/container tests/systemd/test_ceph_packages_of_the_server.py"
CAPS = """
    tests/integration/test_caps_of_the_agent.py tests/integration/test_stale_images_name_the_cap.py
"""
NOT_ABOUT_CEPH = "accessible or ten_thousand or role_that_may_not"
"""Tests of pages whose result no release of Ceph changes. `make test-long` runs them."""
ONLY_ON_THE_NEWEST = "command_line or calamari_ctl or bad_input or bad_name or declared_pools"
ALL_BUT_PAGES = "tests --ignore=tests/ui"
EVERY_STATE = "state]"
"""Leaves axe's checks of pages in `[every state]` to `make test-long`."""
SKIPS = {
    20: (
        "Exports of Ceph 20 have cmount_path, which this machine's Ganesha lacks",
        "This release lets no member into the trash",
    ),
    18: (
        "its manager keeps the database of a deleted file system open",
        "Accounts came with Ceph 19",
        "With Python 3.13, its manager crashes when librbd reports progress",
    ),
}
BOOKWORM = {"DEBIANS": "bookworm"}


def _pytest(tests: str, marks: str = "not soak", without: str = "") -> str:
    command = f'exec .venv/bin/python -m pytest -v $REPORT -m "{marks}" {" ".join(tests.split())}'
    return f"{command} -k 'not ({without})'" if without else command


def _on_ceph(release: int, command: str) -> str:
    place = f"{CACHE}/{SUITES[release]}"
    return f"PATH={place}/bin:$PATH; ceph-mon --version | grep 'version {release}' && {command}"


def _storage(name: str, release: int, tests: str, minutes: float, without: str = "") -> Job:
    command = _on_ceph(release, _pytest(tests, without=without))
    return Job("storage", f"{name}-{release}", command, minutes, allowed_skips=SKIPS[release])


def _connections(name: str, release: int, tests: str, minutes: float) -> Job:
    command = _on_ceph(release, _pytest(tests, without=CONFINED))
    return Job("connections", f"{name}-{release}", command, minutes)


def _guests(name: str, files: str, minutes: float) -> Job:
    tests = " ".join(f"tests/guests/{file}" for file in files.split())
    return Job("packages", name, _pytest(tests), minutes, BOOKWORM)


EVERY_OPERATION = _connections(
    "every-operation", 20, "tests/connections/test_every_operation.py", 16
)
INCIDENTS = Job(
    "incidents", "incidents-20", _on_ceph(20, _pytest("tests/incidents", "long and not soak")), 27
)
ALONE = MAKE_TEST, EVERY_OPERATION, INCIDENTS
"""The first two keep two cores busy by themselves: beside other jobs, daemons miss the agent's time
limits. The lab takes 9 GB of memory, and its partitions disturb ceph-volume on simulated hosts."""

JOBS = (
    EVERY_OPERATION,
    _storage("block", 20, BLOCK, 34),
    _storage("file-and-object", 20, FILE + OBJECT, 47),
    _storage("safeguards", 20, SAFEGUARDS, 24),
    _storage("safeguards-in-pages", 20, PAGES_WITH_SAFEGUARDS, 18),
    _storage("mirroring", 20, "tests/long/test_mirroring_of_foreign_clusters.py", 12),
    _storage("managed-hosts", 20, ON_MANAGED_HOSTS, 6),
    _storage("several-kinds", 20, SEVERAL_KINDS_OF_STORAGE + CAPS, 22),
    _storage("pages", 20, PAGES, 19, without=NOT_ABOUT_CEPH),
    _storage("pages", 18, ONE_TEST_OF_EACH_PAGE, 6),
    Job("extended", "extended-20", _on_ceph(20, _pytest(ALL_BUT_PAGES, "extended")), 18),
    Job(
        "extended",
        "extended-pages-20",
        _on_ceph(20, _pytest("tests/ui", "extended", EVERY_STATE)),
        20,
    ),
    Job("extended", "command-line-20", _on_ceph(20, _pytest(COMMAND_LINE)), 12),
    _connections("connections", 20, CONNECTIONS, 9),
    _connections("connections", 18, "tests/connections/test_connected_cluster.py", 3),
    _connections("series", 20, SERIES, 10),
    _connections("pages-of-connections", 20, PAGES_OF_CONNECTIONS, 24),
    Job("connections", "confined-16", _pytest(f"tests/connections -k {CONFINED}"), 2),
    Job("connections", "smart-16", _pytest("tests/connections/test_checkup.py -k smart"), 2),
    *(
        Job(
            "movement",
            f"movement-{it}",
            _on_ceph(it, _pytest("tests/movement/test_real_osds.py")),
            14,
        )
        for it in SUITES
    ),
    Job("movement", "paced-removal", _pytest("tests/hosts/test_disk_swap.py -k paced"), 8),
    Job("releases", "new-keys", _pytest("tests/long/test_upgrade_of_keys.py"), 25),
    INCIDENTS,
    Job("image", "image", _pytest(IMAGE, "long"), 25),
    Job("cephadm", "cephadm-20", _pytest("tests/systemd/test_cephadm.py"), 12),
    Job("cephadm", "cephadm-by-key-20", _pytest("tests/systemd/test_cephadm_by_key.py"), 34),
    Job("python-3.9", "python-3.9", _pytest("tests/long/test_python_3_9.py"), 5),
    _guests("install", "test_upgrade_of_the_packages.py test_server_and_standby.py", 20),
    _guests("disk-guard", "test_disk_guard.py", 22),
    _guests("power-cuts", "test_power_cuts.py", 11),
    Job("crashes", "kills", _pytest("tests/faults/test_kill_*.py", "long and not soak"), 26),
    Job(
        "crashes",
        "standby",
        _pytest(
            "tests/long/test_standby.py -k 'replaced or not_ready or a_connection or incident'"
        ),
        7,
    ),
    Job("crashes", "restarts", _pytest("tests/long/test_restart_after_each_step.py"), 6),
    Job(
        "crashes",
        "generated-calls",
        _pytest("tests/long/test_every_operation.py -k superuser"),
        6,
        {"CALAMARI_LONG_CASES": "2000"},
    ),
    Job("releases", "releases", _pytest("tests/releases", "long and not soak"), 25),
)

REPEATED_ON_18 = (
    _storage("block", 18, BLOCK + SEVERAL_KINDS_OF_STORAGE, 40, without=ONLY_ON_THE_NEWEST),
    _storage("file-and-object", 18, FILE + OBJECT, 44, without=ONLY_ON_THE_NEWEST),
)
"""Tests that `JOBS` already runs on Ceph 20. Only `--all` adds them, as they take 36 minutes more."""
