"""The functions of the Salt module `ceph_daemon`, run at most once per attempt id."""

from __future__ import annotations

import errno
import functools
import logging
from collections.abc import Callable, Mapping
from typing import Any

from ..journal import Journal
from ..protocol.problems import AgentError, CommandError, Problem, problem
from ..settings import Settings
from . import (
    access,
    bootstrap,
    cluster_cleanup,
    diamond,
    disks,
    durability,
    inputs,
    inventory,
    key_rotation,
    lifecycle,
    mgr_module,
    mirroring,
    osds,
    packages,
    preflight,
    rebooting,
    report,
    sources,
)
from .host import Host
from .sealing import opened_argument

log = logging.getLogger(__name__)
Result = dict[str, Any]

FUNCTIONS: Mapping[str, Callable[..., dict[str, Any]]] = {
    "bootstrap": bootstrap.bootstrap,
    "give_access": access.give_access,
    "take_access": access.take_access,
    "revoke_access": access.revoke_access,
    "configure": access.configure,
    "leave": access.leave,
    "install": sources.install,
    "update_packages": packages.update_others,
    "reboot": rebooting.reboot,
    "versions": sources.versions,
    "install_diamond": diamond.install,
    "create": lifecycle.create,
    "create_osd": osds.create_osd,
    "prepare": functools.partial(osds.create_osd, start=False),
    "activate": osds.activate,
    "start": lifecycle.start,
    "stop": lifecycle.stop,
    "restart": lifecycle.restart,
    "reconfigure": lifecycle.redeploy,
    "redeploy": lifecycle.redeploy,
    "remove": lifecycle.remove,
    "rotate_key": key_rotation.rotate_key,
    "set_service_cipher": key_rotation.set_service_cipher,
    "put_module": mgr_module.put_module,
    "remove_module": mgr_module.remove_module,
    "enable_module": mgr_module.enable_module,
    "disable_module": mgr_module.disable_module,
    "erase": cluster_cleanup.erase,
    "give_peer": mirroring.give_peer,
    "take_peer": mirroring.take_peer,
    "trial": preflight.check,
    "zap": disks.zap,
    "light": disks.light,
    "rescan": disks.rescan,
}


def get_report(settings: Settings, refresh_disks: bool) -> Result:
    """The host's current report, also on an unmanaged host."""
    if refresh_disks and settings.manage:
        inventory.refresh(settings)
    return report.of(Host.of(settings))


def call(
    settings: Settings,
    name: str,
    arguments: Any,
    request_key: str | None,
    not_after: float | None,
) -> Result:
    """With a `request_key`, run at most once. Errors are returned, not raised. Before a success is
    returned or journalled, all that the function has written is on disk."""

    def execute() -> Result:
        try:
            host = Host.of(settings)
            host.require_managed()
            function = FUNCTIONS[name]
            given = opened_argument(arguments, settings.pki_dir)
            value = function(host, **inputs.checked(function, given))
            durability.flush(host)
        except AgentError as error:
            return _failed(error.error_code, error.problem)
        except CommandError as error:
            message, fix = f"Ceph refused: {error.message}", "Fix the cause and try again"
            return _failed(error.code, problem("command_refused", message, fix))
        except OSError as error:
            return _failed(error.errno or errno.EIO, _of_system(error))
        except Exception as error:  # the journal must record it as finished, not as lost
            log.exception("ceph_daemon.%s failed", name)
            message = f"{type(error).__name__}: {error}"
            fix = "See the minion's log on the host, and report this as a bug in Calamari"
            return _failed(errno.EIO, problem("agent_failed", f"The agent failed: {message}", fix))
        return {"error": False, "error_status": "", "error_code": 0, "results": [value]}

    def refused(code: int, message: str) -> Result:
        fix = "Check the request's outcome and the host's state before you try again"
        return _failed(code, problem("not_executed", message, fix))

    if request_key is None:
        answer = execute()
    else:
        answer = Journal(settings).execute(request_key, execute, refused, not_after)
    # Not journalled: a repeated call needs the current report
    return {**answer, "host": report.of(Host.of(settings)) if settings.manage else None}


def _failed(code: int, found: Problem) -> Result:
    return {
        "error": True,
        "error_status": f"{found['message'].rstrip('.')}. {found['fix']}",
        "error_code": code,
        "problem": found,
        "results": [],
    }


def _of_system(error: OSError) -> Problem:
    """A full disk is the common case, and gets its own code."""
    what = f"{error.filename}: {error.strerror}" if error.filename else str(error.strerror)
    if error.errno in (errno.ENOSPC, errno.EDQUOT):
        fix = "Free space there (`df -h`, `journalctl --vacuum-size=200M`), and try again"
        return problem("no_space", f"There is no space left ({what})", fix)
    return problem("system_refused", what, "See `dmesg` and the minion's log on the host")
