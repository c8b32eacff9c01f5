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

STORAGE = """
    tests/integration/test_rbd_*.py tests/integration/test_busiest_images.py
    tests/integration/test_cephx_users.py tests/integration/test_filesystems.py
    tests/integration/test_fs_schedules.py tests/integration/test_subvolumes.py
    tests/integration/test_nfs_*.py tests/integration/test_s3*.py
"""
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
CAPS = """
    tests/integration/test_caps_of_the_agent.py tests/integration/test_stale_images_name_the_cap.py
"""
NOT_ABOUT_CEPH = "accessible or ten_thousand or role_that_may_not"
"""Tests of pages whose result no release of Ceph changes. `make test-long` runs them."""
ONLY_ON_THE_NEWEST = "command_line or calamari_ctl or bad_input or bad_name or declared_pools"
LOADED = "-k 'not state]'"
"""Leaves axe's checks of pages in `[every state]` to `make test-long`."""
SKIPS = {
    20: ("Exports of Ceph 20 have cmount_path, which this machine's Ganesha lacks",),
    18: ("its manager keeps the database of a deleted file system open",),
}
BOOKWORM = {"DEBIANS": "bookworm"}


def _pytest(tests: str, marks: str = "not soak") -> str:
    return f'exec .venv/bin/python -m pytest -v $REPORT -m "{marks}" {" ".join(tests.split())}'


def _on_ceph(release: int, command: str) -> str:
    place = f"{CACHE}/{SUITES[release]}"
    return f"PATH={place}/bin:$PATH; ceph-mon --version | grep 'version {release}' && {command}"


def _storage(name: str, release: int, tests: str, minutes: float, without: str = "") -> Job:
    command = _on_ceph(release, _pytest(tests)) + (f" -k 'not ({without})'" if without else "")
    return Job("storage", f"{name}-{release}", command, minutes, allowed_skips=SKIPS[release])


def _guests(name: str, files: str, minutes: float) -> Job:
    tests = " ".join(f"tests/guests/{file}" for file in files.split())
    return Job("packages", name, _pytest(tests), minutes, BOOKWORM)


JOBS = (
    _storage("storage", 20, STORAGE, 48),
    _storage("several-kinds", 20, SEVERAL_KINDS_OF_STORAGE + CAPS, 22),
    _storage("storage", 18, STORAGE + SEVERAL_KINDS_OF_STORAGE, 46, without=ONLY_ON_THE_NEWEST),
    _storage("pages", 20, PAGES, 19, without=NOT_ABOUT_CEPH),
    _storage("pages", 18, ONE_TEST_OF_EACH_PAGE, 6),
    Job("extended", "extended-20", _on_ceph(20, f"{_pytest('tests', 'extended')} {LOADED}"), 18),
    Job("cephadm", "cephadm-20", _pytest("tests/systemd/test_cephadm.py"), 12),
    Job("python-3.9", "python-3.9", _pytest("tests/long/test_python_3_9.py"), 5),
    _guests("install", "test_upgrade_of_the_packages.py test_server_and_standby.py", 20),
    _guests("disk-guard", "test_disk_guard.py", 22),
    _guests("power-cuts", "test_power_cuts.py", 11),
    Job("crashes", "kills", _pytest("tests/faults/test_kill_*.py", "long and not soak"), 26),
    Job("crashes", "standby", _pytest("tests/long/test_standby.py -k 'replaced or not_ready'"), 4),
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
