"""Two gateways of a service on one host serve on consecutive ports."""

from __future__ import annotations

import pytest

from tests.fixtures.deployed import Deployed

pytestmark = [pytest.mark.slow, pytest.mark.rotating]

GET = "import sys, urllib.request as it; print(it.urlopen(sys.argv[1], timeout=30).read().decode())"


def test_a_second_gateway_joins_the_first_and_a_misspelt_label_removes_neither(
    deployed: Deployed,
) -> None:
    host = deployed.hosts["n2"]

    def apply(**placement: object):
        options = {"rgw_frontend_port": 8000, "rgw_frontend_extra_args": ["tcp_nodelay=1"]}
        spec = {"service_name": "rgw.pair", "placement": placement, "spec": options}
        return deployed.admin.put(deployed.path("service/rgw.pair"), {"spec": spec})

    def running() -> dict[int, object]:
        rows = [row for row in deployed.daemons("rgw").values() if row["service"] == "rgw.pair"]
        return {row["ports"][0]: row["since"] for row in rows if row["state"] == "running"}

    def run(each: int) -> dict[int, object]:
        assert apply(host_pattern="regex:n2$", count_per_host=each).status_code in (200, 201)
        deployed.until(lambda: len(running()) == each and not deployed.missing())
        for port in running():
            answer = host.run("python3", "-c", GET, f"http://{host.address}:{port}/").stdout
            assert "ListAllMyBucketsResult" in answer
        return running()

    try:
        one, two = run(1), run(2)
        assert (sorted(two), two[8000]) == ([8000, 8001], one[8000])
        assert "No host matches" in apply(label="rgww").json()["detail"]
        assert run(1) == one
    finally:
        accepted = {"accept_risks": ["no_gateway"]}
        deployed.admin.request("DELETE", deployed.path("service/rgw.pair"), accepted)
        deployed.until(lambda: not running() and not deployed.missing())
