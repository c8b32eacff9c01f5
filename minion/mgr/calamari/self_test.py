"""`ceph mgr self-test module calamari`: checks ceph-mgr's API and the connection to Calamari."""

from __future__ import annotations

from typing import Any

from orchestrator import raise_if_exception

from .map_updates import query_monitors

DATA = """
    osd_map osd_map_tree osd_map_crush config mon_map fs_map osd_metadata pg_summary df osd_stats
    health mon_status
"""
KEY = "self_test"


def run(mgr: Any) -> None:
    """Raises RuntimeError, LinkError or OrchestratorError, which name what does not work."""
    for name in DATA.split():
        _require(mgr.get(name) is not None, f"get({name})")
    _require(mgr.get_mgr_id() == mgr.get("mgr_map")["active_name"], "get_mgr_id")
    _require(mgr.have_mon_connection(), "have_mon_connection")
    _require(mgr.can_run()[0], "can_run")
    _require(query_monitors(mgr, {"prefix": "fsid"}), "send_command")
    _require(mgr.rados.get_fsid() == mgr.get("mon_map")["fsid"], "rados")
    _require(mgr.remote("orchestrator", "get_mgr_id") == mgr.get_mgr_id(), "remote")
    _daemons(mgr)
    _options(mgr)
    _store(mgr)
    mgr.set_health_checks(mgr.checks or {})
    mgr.notify("health", "")
    _require(mgr.handle_command("", {"prefix": "calamari status"})[0] == 0, "calamari status")
    for read in (mgr.get_hosts, mgr.get_inventory, mgr.describe_service, mgr.list_daemons):
        raise_if_exception(read())


def _daemons(mgr: Any) -> None:
    servers = mgr.list_servers()
    _require(servers and mgr.get_server(servers[0]["hostname"]), "list_servers, get_server")
    mon = mgr.get("mon_map")["mons"][0]["name"]
    _require(mgr.get_metadata("mon", mon) is not None, "get_metadata")
    _require(mgr.get_daemon_status("mon", mon) is not None, "get_daemon_status")
    _require(isinstance(mgr.get_perf_schema("mon", mon), dict), "get_perf_schema")
    counter = getattr(mgr, "get_unlabeled_counter", None) or mgr.get_counter  # renamed in Ceph 20
    _require("mon.num_sessions" in counter("mon", mon, "mon.num_sessions"), "get_counter")


def _options(mgr: Any) -> None:
    for write, read in (
        (mgr.set_module_option, mgr.get_module_option),
        (mgr.set_localized_module_option, mgr.get_localized_module_option),
    ):
        write(KEY, "yes")
        found = read(KEY)
        write(KEY, None)
        _require(found == "yes", read.__name__)


def _store(mgr: Any) -> None:
    mgr.set_store(KEY, "all")
    mgr.set_localized_store(KEY, "here")
    found = mgr.get_store(KEY), mgr.get_localized_store(KEY), mgr.get_store_prefix(KEY)
    mgr.set_store(KEY, None)
    mgr.set_localized_store(KEY, None)
    _require(found == ("all", "here", {KEY: "all"}), "the key-value store")


def _require(holds: object, what: str) -> None:
    if not holds:
        raise RuntimeError(f"Unexpected result from {what}")
