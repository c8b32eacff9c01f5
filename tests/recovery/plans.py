"""A recovery plan through the REST API, for the tests on real clusters."""

from __future__ import annotations

from dataclasses import dataclass

from tests.fixtures.two_sites import POOL, Site


@dataclass
class Plan:
    berlin: Site
    munich: Site
    name: str = "vms"

    @classmethod
    def create(cls, berlin: Site, munich: Site, name: str = "vms", **more) -> Plan:
        body = {"name": name, "primary": "berlin", "secondary": "munich", "namespaces": [POOL]}
        reply = berlin.server.admin.post("recovery_plan", body | more)
        assert reply.status_code == 201, reply
        return cls(berlin, munich, name)

    @property
    def server(self):
        return self.berlin.server

    def get(self, rest: str = ""):
        reply = self.server.admin.get(f"recovery_plan/{self.name}{rest}")
        assert reply.status_code == 200, reply
        return reply.json()

    def post(self, command: str, **body):
        return self.server.admin.post(f"recovery_plan/{self.name}/{command}", body)

    def check(self) -> dict[str, dict]:
        """Read both clusters, and return the verdict of each check."""
        reply = self.post("check")
        assert reply.status_code == 200, reply
        return {check["name"]: check["verdict"] for check in reply.json()["checks"]}

    def start(self, command: str, **body) -> dict:
        reply = self.post(command, **body)
        assert reply.status_code == 201, reply
        return reply.json()

    def operation(self, identifier: str) -> dict:
        return next(row for row in self.get("/operations") if row["id"] == identifier)

    def wait_for_end(self, started: dict, timeout: float = 300) -> dict:
        statuses = []

        def ended():
            row = self.operation(started["id"])
            if row["status"] not in statuses[-1:]:
                statuses.append(row["status"])
                print(row["kind"], row["state"], row["status"])
            assert row["state"] != "halted", row["status"]
            return row["ended_at"] and row

        return self.server.wait_for(ended, timeout, 0.5, why=started["headline"])

    def run(self, command: str, timeout: float = 300, **body) -> dict:
        return self.wait_for_end(self.start(command, **body), timeout)

    def delete(self) -> None:
        for _ in range(2):
            self.post("cancel", accept_risks=["io_blocked"])
        assert self.server.admin.delete(f"recovery_plan/{self.name}").status_code == 204
