"""A cluster's whole life by calamari-ctl alone. Each test takes it as the one before has left it."""

from __future__ import annotations

import shlex

import pytest
import yaml

from tests.fixtures.rack import own_rack

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(900)]

SERVICES = """\
service_type: host
hostname: n2
labels: [disks]
---
service_type: host
hostname: n3
labels: [disks]
---
service_type: osd
service_id: all
placement: {host_pattern: "*"}
data_devices: {all: true}
"""


class Keyboard:
    def __init__(self, managed):
        self.managed = managed

    def __call__(self, line, stdin=""):
        return self.managed.server.ctl(*shlex.split(line), stdin=stdin).stdout

    def refuses(self, line, stdin=""):
        done = self.managed.server.ctl(*shlex.split(line), stdin=stdin, check=False)
        assert done.returncode == 1, done
        assert "Traceback" not in done.stderr
        return done.stderr.splitlines()[-1]

    def rows(self, line):
        """The words of a table's lines, by the first."""
        return {words[0]: words[1:] for words in map(str.split, self(line).splitlines()[1:])}

    def shows(self, line, name, word):
        """Wait for a word in a table's line; None: until the line has gone."""
        seen = {}

        def holds():
            seen["rows"] = rows = self.rows(line)
            return name not in rows if word is None else word in rows.get(name, ())

        try:
            self.managed.wait_for(holds, 240, interval=2, why=f"{line}: {name} {word}")
        finally:
            print(seen)


@pytest.fixture(scope="module")
def ctl(new_path):
    with own_rack(new_path("own"), hosts=3) as managed:
        yield Keyboard(managed)


def test_hosts_are_added_and_labelled(ctl):
    assert "There is no cluster yet" in ctl.refuses("service list")
    ctl.shows("disk list --wide", "n3", "yes")
    assert "added n2" in ctl("host add n1 n2 --label old")
    assert ctl("host label n1 fast") == "n1: fast, old\n"
    assert ctl("host label n2 old --remove") == "n2: no labels\n"
    assert "fast,old" in ctl.rows("host list")["n1"]
    ctl("host add n3")
    assert ctl("host remove n3") == "removing n3\n"
    assert list(ctl.rows("host list")) == ["n1", "n2"]
    assert "n9" in ctl.refuses("host add n9")


def test_a_cluster_is_made_and_a_file_gives_it_a_host_and_osds(ctl):
    fsid = ctl("cluster create n1 --join n2").split()[-1]
    assert "mon.a" in ctl.rows(f"daemon list --cluster {fsid}")
    assert ctl("mgr-module status") == "absent\n"
    assert "There is no cluster other" in ctl.refuses("daemon list --cluster other")
    assert "No such file" in ctl.refuses("service apply -f /nowhere.yaml")
    assert "+ OSD on" in ctl("service apply -f - --dry-run", SERVICES)
    assert "osd.all" not in ctl.rows("service list")
    assert (
        ctl("service apply -f -", SERVICES)
        == "host n2: updated\nhost n3: added\nservice osd.all: added\n"
    )
    assert (
        ctl("service apply -f -", SERVICES)
        == "host n2: unchanged\nhost n3: unchanged\nservice osd.all: unchanged\n"
    )
    for name in ("osd.0", "osd.1", "osd.2"):
        ctl.shows("daemon list", name, "running")
    ctl.shows("disk list", ctl.rows("daemon list")["osd.0"][0], "osd.0")


def test_a_daemon_is_stopped_and_started_and_goes_with_its_service(ctl):
    ctl("service apply -f -", "{service_type: mds, service_id: home, placement: {hosts: [n2]}}")
    ctl.shows("service list", "mds.home", "1/1")
    (name,) = (name for name in ctl.rows("daemon list") if name.startswith("mds."))
    for verb, state in (("stop --force", "stopped"), ("start", "running")):
        assert name in ctl(f"daemon {verb} {name}")
        ctl.shows("daemon list", name, state)
    assert ctl("service remove mds.home") == "removing mds.home\n"
    ctl.shows("daemon list", name, None)


def test_host_maintenance(ctl):
    osd = next(word for word in ctl.rows("disk list")["n3"] if word.startswith("osd."))
    # The cluster is so new that its PGs, monitors and managers may not all be there yet
    codes = "pgs_inactive", "no_quorum", "no_manager", "cannot_check"
    accepting = " ".join(f"--accept-risk {code}" for code in codes)
    assert ctl(f"host enter-maintenance n3 {accepting}").endswith("n3: maintenance\n")
    assert "stopped" in ctl.rows("daemon list")[osd]
    ctl("host exit-maintenance n3")
    ctl.shows("daemon list", osd, "running")


def test_an_osd_whose_data_has_nowhere_to_go_is_kept_after_all(ctl):
    assert ctl("osd remove 2 --accept-risk never_clean").startswith("osd.2 on n")
    assert list(ctl.rows("osd removals")) == ["osd.2"]
    assert ctl("osd keep 2") == "osd.2 stays\n"
    ctl.shows("osd removals", "osd.2", None)
    assert "running" in ctl.rows("daemon list")["osd.2"]


def test_an_upgrade_is_steered(ctl):
    """To a version that no package source has: it never gets to a daemon."""
    assert "No upgrade is in progress" in ctl.refuses("upgrade pause")
    assert "the order is" in ctl.refuses("upgrade start 20.2.99 --types osd")
    assert "not one of the cluster's hosts" in ctl.refuses("upgrade start 20.2.99 --hosts n9")
    assert ctl("upgrade start 20.2.99").startswith("To Ceph 20.2.99: 0 done")
    assert "stop it first" in ctl.refuses("upgrade start 20.2.98")
    assert "Paused:" in ctl("upgrade pause")
    assert "has paused it" not in ctl("upgrade resume")
    assert ctl("upgrade stop") == ctl("upgrade status") == "No upgrade is in progress\n"


def test_it_gets_a_document_which_is_changed_and_put_back(ctl):
    assert "needs a name of letters" in ctl.refuses("declared adopt 'my lab'")
    first = yaml.safe_load(ctl("declared adopt lab"))
    second = yaml.safe_dump({**first, "config": {"osd": {"osd_max_backfills": 3}}})
    said = ctl("apply -f - --wait 240", second)
    assert "lab is at version 2" in said
    assert "lab is ready" in said
    assert "lab is unchanged" in ctl("apply -f -", second)
    assert "osd_max_backfills" in ctl("declared history lab")
    ctl("declared revert lab 1")
    assert yaml.safe_load(ctl("declared export lab")) == first
    assert "3" in ctl.rows("declared list")["lab"]
    assert "mon" in ctl.rows("service list --cluster lab")


def test_it_outlives_its_document_and_is_deleted_only_by_its_name(ctl):
    ctl("declared release lab")
    assert not ctl.rows("declared list")
    assert "running" in ctl.rows("daemon list")["mon.a"]
    ctl("declared adopt lab")
    assert "confirm" in ctl.refuses("declared delete lab --confirm other")
    ctl("declared delete lab --confirm lab")
    ctl.shows("declared list", "lab", None)
    assert "There is no cluster yet" in ctl.refuses("daemon list")
