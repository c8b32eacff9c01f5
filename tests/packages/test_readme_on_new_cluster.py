"""The README's first section, as a user on a fresh Debian, with a Ceph 20 that has its defaults."""

from __future__ import annotations

import pytest

from calamari_demo import processes
from tests.container.shipped import commands
from tests.fixtures.served import served
from tests.sso.slapd import ADMINS, Slapd

from . import first_steps
from .default_ceph import default_ceph
from .fresh_debian import fresh_debian
from .ldap_settings import section_for

pytestmark = [pytest.mark.slow, pytest.mark.blocking, pytest.mark.timeout(2400)]

HOME = "/home/ann/.local/share/calamari"


@pytest.fixture(scope="module")
def cluster(new_path):
    with default_ceph(new_path("new")) as created:
        created.add_file_system("shared")
        yield created


@pytest.mark.rotating(cases="trixie")
@pytest.mark.parametrize("suite", ["bookworm", "trixie"])
def test_the_commands_lead_to_the_overview_and_to_changes(suite, cluster, new_path, tmp_path, port):
    install, serve = commands("README.md", "make serve")
    clone = "git clone file:///srv/calamari calamari && cd calamari"
    with fresh_debian(suite, tmp_path / "root") as debian:

        def ctl(words, check=True):
            typed = f"CALAMARI_CONFIG={HOME}/calamari.conf calamari/.venv/bin/calamari-ctl {words}"
            done = processes.run(debian.words_for_ann(typed), timeout=240, check=check)
            return done.stdout + done.stderr

        debian.as_root(install.removeprefix("sudo "))
        words = debian.words_for_ann(f"export PORT={port}\n{clone}\nexec {serve}")
        with served(new_path("serve"), words, 1800) as server:
            assert "could not be fetched" not in server.printed, server.printed
            admin = first_steps.connect_and_mark_out(server, cluster, "/proc/self/ns/net")
            first_steps.allow_storage(admin, cluster)
            first_steps.use_images_and_files(ctl, cluster, suite)
            graph = "/graphite/render?from=-1h&target=ceph.cluster.*.df.*&format=json"
            assert processes.wait_until(lambda: admin.rows(graph), 180, 2), "It needs no cairo"
            secret = f"{HOME}/state/secret.key"
            first_steps.require_confinement(admin, cluster, secret, f"import-{suite}")

        directory = Slapd(new_path("slapd"), port + 1)
        try:
            debian.as_root(f"cat >>{HOME}/calamari.conf <<'END'\n{section_for(directory)}END")
            name, _ = directory.person(ADMINS)
            assert "apt-get install python3-ldap" in ctl("sso check", check=False)
            debian.as_root("apt-get install python3-ldap")
            assert "superuser" in ctl(f"sso check --user {name}")
        finally:
            directory.stop()
