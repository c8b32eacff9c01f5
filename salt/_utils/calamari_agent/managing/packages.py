"""Query and install Ceph's packages from the host's repositories.

Installs the requested or the newest version, and never downgrades. Installing a package starts,
restarts and enables no daemon.
"""

from __future__ import annotations

import errno
import os
import re
import shlex
import shutil
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import AbstractContextManager, contextmanager, nullcontext
from pathlib import Path
from typing import Any

from ..protocol.hosts import is_of_ceph
from ..protocol.problems import AgentError, refusal
from ..settings import Settings
from . import detached, files, package_database, pending_reboot, tools
from .host import Host
from .inputs import TypeNames, Version
from .types import TYPES

POLICY = Path("/usr/sbin/policy-rc.d")
POLICY_TEXT = """\
#!/bin/sh
# Written by Calamari: no service starts while its process {pid} installs packages.
[ -d /proc/{pid} ] && exit 101
exit 0
"""
UPDATE_POLICY_TEXT = """\
#!/bin/sh
# Written by Calamari: no service restarts while its update holds this lock, so a reboot is needed.
flock --shared --nonblock --conflict-exit-code 101 {lock} true
[ $? = 101 ] || exit 0
touch {marker}
exit 101
"""
PRESET = Path("/run/systemd/system-preset/00-calamari.preset")
PRESET_TEXT = """\
# Written by Calamari while it installs packages: it runs their daemons in units of its own.
enable ceph*.target
enable logrotate.timer
enable lvm2-*
enable dm-event.socket
enable blk-availability.service
disable *
"""
"""Packages consult it when they are first installed. It disables nothing that is enabled."""
APT_ENVIRONMENT = {"DEBIAN_FRONTEND": "noninteractive", "LC_ALL": "C", "NEEDRESTART_SUSPEND": "1"}
LIMIT = 3600.0
LOCK_LIMIT = 600
ABOVE_ALL_PINS = 32767
FOR_LOGS = ("logrotate", "procps")
"""Installed with every daemon type, if available."""
OF_RED_HAT = {
    "radosgw": "ceph-radosgw",
    "udev": "systemd-udev",
    "cryptsetup-bin": "cryptsetup",
    "procps": "procps-ng",
}


def installed(settings: Settings) -> dict[str, str]:
    """Installed versions (`{"ceph-mon": "16.2.15"}`) of the packages that daemon types need. Cached
    until the host's package database changes."""
    names = sorted(names_of(list(TYPES)))
    if shutil.which("dpkg-query"):
        args = ["dpkg-query", "-W", "-f=${Package} ${Version} ${db:Status-Status}\n"]
    else:
        args = ["rpm", "-q", "--qf", "%{NAME} %{VERSION} installed\n"]
    output = package_database.query(settings, "packages", [*args, *names])
    rows = [line.split() for line in output.splitlines()]
    return {row[0]: upstream(row[1]) for row in rows if row[2:] == ["installed"]}


def with_debian_names(packages: dict[str, str]) -> dict[str, str]:
    """The server compares them with the Debian names in the daemon types."""
    names = {theirs: ours for ours, theirs in OF_RED_HAT.items()}
    found = {names.get(name, name): version for name, version in packages.items()}
    if "ceph-osd" in found and shutil.which("ceph-volume"):  # before Ceph 17 they are one package
        found.setdefault("ceph-volume", found["ceph-osd"])
    return found


def upstream(version: str) -> str:
    """`16.2.15` of Debian's `16.2.15+ds-0+deb12u2`."""
    found = re.match(r"(?:\d+:)?([\d.]*\d)", version)
    return found[1] if found else version


def names_of(types: Sequence[str], some: bool = True) -> list[str]:
    """This host's names of the packages for these types; `some`: include the optional ones."""
    kinds = [TYPES[kind] for kind in types]
    names = [name for kind in kinds for name in kind.packages if name not in kind.packages_of_some]
    if some:
        names += [*(name for kind in kinds for name in kind.packages_of_some), *FOR_LOGS]
    if not shutil.which("apt-get"):
        names = [OF_RED_HAT.get(name, name) for name in names]
    return list(dict.fromkeys(names))


def install(host: Host, types: TypeNames, version: Version | None = None) -> dict[str, Any]:
    """Install or upgrade what these types of daemons need: `{"packages": {name: version}}`.

    Without `version`, the newest available. If the requested version is already installed, the
    repositories are not contacted.
    """
    with host.lock("packages"):
        there = installed(host.settings)
        of_ceph = {name: has for name, has in there.items() if is_of_ceph(name)}
        for name, has in of_ceph.items():
            if version and numbers(has) > numbers(version):
                raise refusal(
                    "version_older",
                    f"{name} is installed in version {has}, which is newer than {version}",
                    "Ceph cannot be downgraded: choose this version or a newer one",
                )
        needed = {name for kind in types for name in TYPES[kind].packages}
        complete = needed <= set(with_debian_names(there))
        if not complete or version is None or set(of_ceph.values()) != {version}:
            with _nothing_enabled():
                (_apt if shutil.which("apt-get") else _dnf)(types, version, there)
    return {"packages": installed(host.settings)}


def update_others(host: Host) -> dict[str, Any]:
    """Update every package that is not built from Ceph's source, and remove none. Ceph's own
    would make OSDs newer than the monitors at the next boot.

    `held_back` names the other packages that stay old, such as those that need a newer Ceph library.
    """
    # The package manager of an interrupted job may still hold the lock
    with host.lock("packages", timeout=LIMIT) as lock:
        update = _update_with_apt if shutil.which("apt-get") else _update_with_dnf
        held_back = update(detached.Runner(host, lock))
        pending_reboot.note_replaced_code()
    return {"packages": installed(host.settings), "held_back": sorted(held_back)}


def _update_with_apt(runner: detached.Runner) -> set[str]:
    """Run the update, and return the names of the packages that apt has held back."""
    _apt_get("-o", "APT::Update::Error-Mode=any", "update")
    lock_path = shlex.quote(runner.lock.name)
    policy = UPDATE_POLICY_TEXT.format(lock=lock_path, marker=pending_reboot.OWN_MARKER)
    with _preferring("release a=now", ABOVE_ALL_PINS) as pinned, _no_services(policy):
        _finish_interrupted(pinned)
        output = _apt_get(*pinned, "--with-new-pkgs", "upgrade", run=runner.run)
    kept_back = re.search(r"have been kept back:\n((?: .*\n)+)", output)
    return set(kept_back[1].split()) if kept_back else set()


def _update_with_dnf(runner: detached.Runner) -> set[str]:
    """Run the update, and return the names of the packages that dnf has held back."""
    rows = tools.run("rpm", "-qa", "--qf", "%{SOURCERPM} %{NAME}\n")
    ceph_packages = re.findall(r"^ceph-\d\S* (\S+)$", rows, re.MULTILINE)
    dnf = ["dnf", "-y", *(f"--exclude={name}" for name in ceph_packages)]
    # With RHEL's `best=True`, one package that needs a newer Ceph would fail the whole update
    runner.run(*dnf, "--refresh", "--nobest", "upgrade", limit=LIMIT)
    output = tools.run(*dnf, "-q", "repoquery", "--upgrades", "--qf", "held %{name}\n", limit=LIMIT)
    # Plugins print to the same output
    return set(re.findall(r"^held (\S+)$", output, re.MULTILINE))


def numbers(version: str) -> list[int]:
    return [int(part) for part in version.split(".")]


def in_sources(names: Sequence[str], strict: bool = False) -> dict[str, set[str]]:
    """Refresh the repositories, and return the available versions of these packages.

    `strict`: an unreachable repository is an error.
    """
    if shutil.which("apt-get"):
        _apt_get(*(["-o", "APT::Update::Error-Mode=any"] if strict else []), "update")
        output = tools.run("apt-cache", "madison", *names, more=APT_ENVIRONMENT).replace("|", " ")
    else:
        options = ["--setopt=*.skip_if_unavailable=False"] if strict else []
        args = ["repoquery", "--qf", "%{name} %{version}\n", *names]
        output = tools.run("dnf", "-q", "--refresh", *options, *args, limit=LIMIT)
    offered: dict[str, set[str]] = {}
    for row in map(str.split, output.splitlines()):
        if len(row) > 1 and row[-1] != "Sources":
            offered.setdefault(row[0], set()).add(upstream(row[1]))
    return offered


def _apt(types: Sequence[str], version: str | None, there: dict[str, str]) -> None:
    offered = in_sources(names_of(types))
    _require_offered(types, offered, version, there)
    names = ["--no-install-recommends", *(name for name in names_of(types) if name in offered)]
    policy = POLICY_TEXT.format(pid=os.getpid())
    with _pinned(version) as pinned, _no_services(policy):
        _finish_interrupted(pinned)
        _apt_get(*pinned, "install", *names)


def _finish_interrupted(pinned: Sequence[str]) -> None:
    """apt refuses to work until then."""
    if any(Path("/var/lib/dpkg/updates").glob("*")):
        args = ["dpkg", "--force-confold", "--configure", "-a"]
        tools.run(*args, limit=LIMIT, more=APT_ENVIRONMENT, accepted=(1, 2))
        _apt_get(*pinned, "--no-remove", "--fix-broken", "install")


def _apt_get(*args: str, run: Callable[..., str] = tools.run) -> str:
    """Run apt-get when its locks are free, and return its output. apt itself waits only for dpkg's
    lock, not for those of its lists and downloads."""
    options = ["-o", f"DPkg::Lock::Timeout={LOCK_LIMIT}", "-o", "Dpkg::Options::=--force-confold"]
    deadline = time.monotonic() + LOCK_LIMIT
    while True:
        try:
            return run("apt-get", "-q", "-y", *options, *args, limit=LIMIT, more=APT_ENVIRONMENT)
        except AgentError as error:
            if "Could not get lock" not in error.problem["message"] or time.monotonic() > deadline:
                raise
        time.sleep(2)


def _dnf(types: Sequence[str], version: str | None, there: dict[str, str]) -> None:
    offered = in_sources(names_of(types))
    _require_offered(types, offered, version, there)
    names = [
        f"{name}-{version}" if version in offered[name] else name
        for name in names_of(types)
        if name in offered
    ]
    tools.run("dnf", "-y", "install", *names, limit=LIMIT)


def _require_offered(
    types: Sequence[str], offered: dict[str, set[str]], version: str | None, there: dict[str, str]
) -> None:
    """Raises AgentError (`package_missing`) for what is neither installed nor available."""
    for name in names_of(types, some=False):
        has = offered.get(name, set())
        desired = version if is_of_ceph(name) else None
        if name in there and desired in (None, there[name]):
            continue
        if not has or (desired and desired not in has):
            raise refusal(
                "package_missing",
                f"The package repositories of this host do not have {name} {desired or ''}".rstrip()
                + f"; they have {', '.join(sorted(has)) or 'no version of it'}",
                "Add the package repository of that Ceph release on the host, or choose an "
                "available version",
                errno.ENOENT,
            )


def _pinned(version: str | None) -> AbstractContextManager[list[str]]:
    """Below 1000, so that nothing is downgraded."""
    return nullcontext([]) if version is None else _preferring(f"version {version}*", 995)


@contextmanager
def _preferring(pin: str, priority: int) -> Iterator[list[str]]:
    """apt options that pin all packages built from Ceph's source."""
    usual = Path("/etc/apt/preferences")
    theirs = usual.read_text() if usual.exists() else ""
    ours = f"Package: src:ceph\nPin: {pin}\nPin-Priority: {priority}\n"
    # apt takes the first entry that fits a version
    text = f"{ours}\n{theirs}" if priority == ABOVE_ALL_PINS else f"{theirs}\n\n{ours}"
    place = Path(f"/run/calamari-apt-preferences-{os.getpid()}")
    files.write(place, text, mode=0o644)
    try:
        yield ["-o", f"Dir::Etc::preferences={place}"]
    finally:
        files.remove(place)


@contextmanager
def _no_services(policy: str) -> Iterator[None]:
    """Keep packages from starting services. The host's own policy-rc.d stays in force; ours has no
    effect if a killed job leaves it behind."""
    if POLICY.exists() and "Written by Calamari" not in POLICY.read_text():
        yield
        return
    files.write(POLICY, policy, mode=0o755)
    try:
        yield
    finally:
        files.remove(POLICY)


@contextmanager
def _nothing_enabled() -> Iterator[None]:
    """A package's own unit would take the port of our daemon at the next boot."""
    files.make_directory(PRESET.parent, mode=0o755)
    files.write(PRESET, PRESET_TEXT, mode=0o644)
    try:
        yield
    finally:
        files.remove(PRESET)
