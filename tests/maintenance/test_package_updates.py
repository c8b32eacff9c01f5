"""The agent updates made-up packages with the real dnf and apt, in a Debian with systemd."""

from __future__ import annotations

import time

import pytest

from tests.fixtures.made_up_packages import AptRepository, DnfRepository, Package
from tests.fixtures.systemd.agent_calls import PRELUDE, Agent
from tests.fixtures.systemd.guest import guest

pytestmark = [pytest.mark.slow, pytest.mark.blocking, pytest.mark.timeout(1200)]

IMAGE_PACKAGES = ("systemd-sysv", "dbus", "iproute2", "python3", "dnf", "rpm", "createrepo-c")
UPDATE = "api.call(settings, 'update_packages', {}, None, None)"
SLOW_SCRIPT = """
echo started >>/run/progress
until [ -e /run/continue ]; do sleep 0.1; done
echo 'This output must not end in a closed pipe'
echo finished >>/run/progress
"""


@pytest.fixture
def host(new_path):
    with guest(new_path("updates"), packages=IMAGE_PACKAGES) as host:
        host.boot()
        yield host


@pytest.fixture(params=[DnfRepository, AptRepository], ids=["dnf", "apt"])
def repository(request, host):
    return request.param(host.shell)


def update(host):
    answer = Agent(host).evaluate(UPDATE)
    assert not answer["error"], answer["error_status"]
    return answer["results"][0]


def needs_reboot(host):
    return Agent(host).evaluate("api.get_report(settings, False)")["facts"]["needs_reboot"]


def offer_update(repository, name, script="true"):
    repository.install(Package(name, "1"))
    repository.offer(Package(name, "2", script=script))


def start_job(host, unit, call):
    host.run("systemd-run", f"--unit={unit}", "python3", "-c", f"{PRELUDE}\n{call}")


def wait_for_file(host, path):
    host.wait_for(lambda: None if host.path(path).exists() else f"There is no {path}")


def test_a_package_that_needs_a_newer_ceph_is_held_back_and_named(host, repository):
    repository.install(Package("librbd1", "1", source="ceph"))
    repository.offer(Package("librbd1", "2", source="ceph"))
    repository.install(Package("qemu", "1", requires="librbd1"))
    repository.offer(Package("qemu", "2", requires="librbd1"))
    offer_update(repository, "editor")
    result = update(host)
    versions = {name: repository.installed_version(name) for name in ("librbd1", "qemu", "editor")}
    assert versions == {"librbd1": "1", "qemu": "1", "editor": "2"}
    assert result["held_back"] == ["qemu"]
    assert not needs_reboot(host)


def test_a_failed_update_has_the_message_of_the_package_manager(host, repository):
    offer_update(repository, "editor")
    host.shell("find /srv/repo -name 'editor?2*' -delete")
    problem = Agent(host).evaluate(UPDATE)["problem"]
    assert problem["code"] == "program_failed"
    assert "editor" in problem["message"]


def test_an_update_outlives_its_job_and_a_reboot_waits_for_it(host, repository):
    fake_reboot = "#!/bin/sh\necho reboot >>/run/progress\ntouch /run/rebooted\n"
    host.shell("install /dev/stdin /usr/local/sbin/reboot", fake_reboot)
    offer_update(repository, "editor", SLOW_SCRIPT)
    start_job(host, "update", UPDATE)
    wait_for_file(host, "/run/progress")
    host.run("systemctl", "stop", "update")
    boot_id = Agent(host).evaluate("api.get_report(settings, False)")["facts"]["boot_id"]
    start_job(host, "order", f"api.call(settings, 'reboot', dict(boot_id={boot_id!r}), None, None)")
    time.sleep(3)  # in which a reboot that does not wait would begin
    host.run("touch", "/run/continue")
    wait_for_file(host, "/run/rebooted")
    assert host.shell("cat /run/progress").split() == ["started", "finished", "reboot"]
    assert repository.installed_version("editor") == "2"
    assert update(host)["held_back"] == []


def test_a_program_that_runs_replaced_code_needs_a_reboot(host, repository):
    replace = "cp --remove-destination /usr/bin/sleep /usr/bin/daemon"
    host.shell(f"{replace}; systemd-run --service-type=exec daemon infinity")
    offer_update(repository, "daemon", replace)
    update(host)
    assert needs_reboot(host)
    assert not host.path("/run/reboot-required").exists()


def test_apt_restarts_no_service_even_after_its_job_has_ended_and_so_needs_a_reboot(host):
    main_pid = "systemctl show --value --property=MainPID daemon"
    host.shell("systemd-run --unit=daemon --service-type=exec sleep infinity")
    pid_before = host.shell(main_pid)
    script = f"{SLOW_SCRIPT}\ndeb-systemd-invoke restart daemon.service"
    offer_update(AptRepository(host.shell), "daemon", script)
    start_job(host, "update", UPDATE)
    wait_for_file(host, "/run/progress")
    host.shell("systemctl stop update; touch /run/continue")
    host.shell("flock /var/cache/test/calamari/locks/packages true")
    host.shell("/usr/sbin/policy-rc.d daemon restart")  # the file is left, and forbids nothing
    update(host)
    assert host.shell(main_pid) == pid_before
    assert needs_reboot(host)


def test_an_rpm_of_microcode_needs_a_reboot_whoever_has_installed_it(host):
    repository = DnfRepository(host.shell)
    repository.install(Package("editor", "1"))
    assert not needs_reboot(host)
    repository.install(Package("microcode_ctl", "1"))
    assert needs_reboot(host)
    host.power_off()
    host.boot()
    assert not needs_reboot(host)


@pytest.mark.parametrize("database", ["/var/lib/rpm", "/srv/elsewhere"])
def test_dnf_upgrades_ceph_and_never_downgrades_it(host, database):
    repository = DnfRepository(host.shell)
    host.shell(f"echo '%_dbpath {database}' >/etc/rpm/macros")
    agent = Agent(host)
    for version in ("19.2.2", "19.2.3"):
        repository.offer(Package("ceph-base", version, source="ceph"))
        repository.offer(Package("ceph-mon", version, source="ceph", requires="ceph-base"))
    for version in ("19.2.2", "19.2.3"):
        result = agent.call("install", types=["mon"], version=version)
        assert result["packages"] == {"ceph-base": version, "ceph-mon": version}
    assert agent.refusal("install", types=["mon"], version="19.2.2") == "version_older"
