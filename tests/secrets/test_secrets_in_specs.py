"""The secrets of a cluster spec reach a managed host, and are stored nowhere on the way."""

import pytest

from tests.fixtures.deployed import Deployed
from tests.fixtures.rack import own_rack
from tests.fixtures.secret_search import SecretSearch

pytestmark = [pytest.mark.slow, pytest.mark.blocking("ceph20"), pytest.mark.timeout(900)]

OPTION, MARK = "rgw_keystone_admin_password", "MkOfASpec"
CONFIG = {"global": {OPTION: MARK}, "mon": {"mon_data_avail_warn": 2}}
DOCUMENT = {"hosts": ["n1"], "mon": {"count": 1}, "mgr": {"count": 1}, "config": CONFIG}


def test_a_password_is_set_by_the_bootstrap_and_repaired_after_a_restart(new_path):
    with own_rack(new_path("own"), hosts=1) as managed:
        made = managed.admin.put("cluster_spec/lab", {"document": DOCUMENT})
        assert made.status_code == 201, made.text
        lab = Deployed(managed)
        lab.until(lambda: all(step["done"] for step in lab.declared()["plan"]))
        assert lab.says(f"config get mon {OPTION}").strip() == MARK

        managed.restart("cthulhu")
        again = managed.admin.put("cluster_spec/lab", {"document": lab.declared()["document"]})
        assert again.status_code == 304, "(hidden) keeps the stored value"
        lab.until(lambda: lab.admin.get(lab.path("config_option")).status_code == 200)
        lab.says(f"config set global {OPTION} {MARK}2")
        lab.until(lambda: lab.says(f"config get mon {OPTION}").strip() == MARK)

        assert MARK not in made.text + str(lab.declared())
        search = SecretSearch(managed.server.directory, managed.rack.directory / "salt")
        search.add(MARK, OPTION)
        assert search.found() == set()
