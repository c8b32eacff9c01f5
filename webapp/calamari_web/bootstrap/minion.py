#!/usr/bin/env python3
"""Connect this host to a Calamari server: install and configure salt-minion.

Run it as root on each Ceph host:    curl -fsS URL/bootstrap | sudo python3 -
See what it would do:                curl -fsS URL/bootstrap | python3 - --dry-run

Debian does not package Salt, and Salt's own packages bundle a Python that cannot use librados. So
the server's version of Salt is installed from pip's index (/etc/pip.conf) into a virtual
environment in /opt/calamari-minion. An existing salt-minion is kept. The minion trusts only the
master key with the fingerprint below. The agent needs Python 3.9; this script runs from 3.6 on, to say so.

Exit status: 0 success; 1 failure (the reason is on stderr); 2 unsupported distribution or Python;
3 salt-minion cannot be installed; 4 this host belongs to another master.
"""

import argparse
import glob
import hashlib
import json
import os
import re
import shutil
import socket
import subprocess
import sys
import time
from typing import Callable  # noqa: UP035 - Python 3.6 cannot subscript the newer one

SETTINGS = {}  # type: dict[str, str]
"""Filled in by the server: master, master_finger, publish_port, ret_port, minion_conf, program,
url, salt (its version), packages (the minion's dependencies, as `name==version` words), and maybe
a warning."""

HOME = "/opt/calamari-minion"
PYTHON = "/usr/bin/python3"
"""The Python that the distribution's librados bindings are built for."""
NEWEST_OLD_LOGIN = (3007, 4)
"""Current masters accept the login of minions from this version on, and from 3006.12."""
OLDEST_FOR_AGENT = (3, 9)
OLDEST_FOR_VERSIONS = (3, 11)
"""The server's minimum. On an older Python, pip chooses the versions."""
APPLY = """\
# For `salt-call -c /etc/calamari-apply`, by which root applies the server's states here. The agent
# itself is not allowed to.
pki_dir: /etc/salt/pki/minion
cachedir: /var/cache/calamari-apply
"""
MANAGE_FILE = "/etc/salt/minion.d/calamari-manage.conf"
MANAGE = """\
# Written by Calamari's bootstrap script: Calamari may run Ceph's daemons on this host and use its
# disks. `devices: [/dev/sdb, /dev/sdc]` below would limit it to these disks.
calamari:
  manage: true
"""
UNIT = """\
# Written by Calamari's bootstrap script. Programs that the agent has started survive it.
[Unit]
Description=Salt's minion, the agent of Calamari
After=network-online.target
Wants=network-online.target

[Service]
Type=notify
NotifyAccess=all
KillMode=process
# The journal has its log and rotates it; nothing would rotate /var/log/salt/minion
ExecStart={environment}/bin/python {environment}/bin/salt-minion-lean --log-file-level=quiet
Restart=always
RestartSec=5
LimitNOFILE=8192

[Install]
WantedBy=multi-user.target
"""

DEBIAN = ("debian", "ubuntu")
RED_HAT = ("rhel", "centos", "rocky", "almalinux", "fedora")
MINION_ID = re.compile(r"^[A-Za-z0-9_][A-Za-z0-9_.-]{0,254}$")
KEY_WAIT = 30


class Failed(Exception):
    """An exit status and its reason."""

    def __init__(self, status: int, reason: str) -> None:
        super().__init__(reason)
        self.status = status


class Host:
    """Files below `root`, and commands; a dry run only prints what it would do."""

    def __init__(self, root: str, dry: bool) -> None:
        self.root = root
        self.dry = dry

    def path(self, path: str) -> str:
        return os.path.join(self.root, path.lstrip("/"))

    def read(self, path: str) -> "str | None":
        try:
            with open(self.path(path), encoding="utf-8", errors="replace") as file:
                return file.read()
        except OSError:
            return None

    def write(self, path: str, text: str) -> None:
        if self.dry:
            print("would write " + path + ":\n" + text)
            return
        target = self.path(path)
        os.makedirs(os.path.dirname(target), mode=0o755, exist_ok=True)
        with open(target + ".new", "w", encoding="utf-8") as file:
            file.write(text)
        os.chmod(target + ".new", 0o644)
        os.replace(target + ".new", target)
        print("wrote " + path)

    def back_up(self, path: str) -> None:
        if self.dry:
            print("would move " + path + " away")
        else:
            os.replace(self.path(path), self.path(path + ".old"))
            print("moved " + path + " to " + path + ".old")

    def link(self, path: str, target: str) -> None:
        if self.dry:
            print("would link " + path + " to " + target)
            return
        place = self.path(path)
        os.makedirs(os.path.dirname(place), mode=0o755, exist_ok=True)
        if os.path.islink(place) or not os.path.exists(place):
            os.symlink(target, place + ".new")
            os.replace(place + ".new", place)

    def has(self, program: str) -> bool:
        if self.root == "/":
            return shutil.which(program) is not None
        places = ("/usr/bin/", "/usr/sbin/", "/bin/", "/sbin/")
        return any(os.path.exists(self.path(place + program)) for place in places)

    def run(self, *words: str) -> int:
        """The exit status; in another root the command runs there, too."""
        argv = self.argv(words)
        print(("would run " if self.dry else "running ") + " ".join(argv), flush=True)
        if self.dry:
            return 0
        environment = dict(os.environ, DEBIAN_FRONTEND="noninteractive", LC_ALL="C")
        # This script may be arriving on stdin: child processes must not read it.
        return subprocess.call(argv, env=environment, stdin=subprocess.DEVNULL)

    def output(self, *words: str) -> str:
        """The output of a read-only command; empty if it fails or is missing."""
        try:
            stdout = subprocess.check_output(
                self.argv(words), stdin=subprocess.DEVNULL, stderr=subprocess.DEVNULL
            )
        except (OSError, subprocess.CalledProcessError):
            return ""
        return stdout.decode(errors="replace").strip()

    def argv(self, words: "tuple[str, ...]") -> "list[str]":
        return list(words) if self.root == "/" else ["chroot", self.root, *words]


def main(arguments: "list[str] | None" = None) -> int:
    options = parser().parse_args(arguments)
    try:
        bootstrap(options, Host(options.root, options.dry_run))
    except Failed as error:
        print("bootstrap: " + str(error), file=sys.stderr)
        return error.status
    except OSError as error:
        print("bootstrap: " + str(error), file=sys.stderr)
        return 1
    return 0


def parser() -> argparse.ArgumentParser:
    cli = argparse.ArgumentParser(
        prog="bootstrap",
        description="Connect this host to the Calamari server " + SETTINGS["master"],
    )
    cli.add_argument("--dry-run", action="store_true", help="only print what would be done")
    cli.add_argument("--id", help="the minion id; the host's FQDN by default")
    cli.add_argument("--master", default=SETTINGS["master"], help="address of the salt-master")
    cli.add_argument(
        "--manage",
        action="store_true",
        help="let Calamari deploy Ceph daemons here and use the disks (default: monitoring only)",
    )
    cli.add_argument(
        "--replace", action="store_true", help="switch from another salt-master to this one"
    )
    cli.add_argument("--root", default="/", help="work on the system in this directory (chroot)")
    return cli


def bootstrap(options: argparse.Namespace, host: Host) -> None:
    if os.geteuid() != 0 and not options.dry_run:
        raise Failed(1, "run it as root: curl -fsS URL | sudo python3 -")
    packages = package_manager(host)
    name = options.id or full_name()
    if not MINION_ID.match(name):
        raise Failed(1, repr(name) + " is not a valid minion id: pass one with --id")
    refuse_old_python(host)
    leave_other_master(host, options)
    # First the settings: some packages start the minion while they are installed.
    own = connection(options.master, name)
    host.write("/etc/salt/minion.d/calamari.conf", own + "\n" + SETTINGS["minion_conf"])
    host.write("/etc/calamari-apply/minion", own + APPLY)
    if options.manage and not host.read(MANAGE_FILE):
        host.write(MANAGE_FILE, MANAGE)
    install_minion(host, packages)
    start(host)
    print_fingerprint(host, name)
    if "warning" in SETTINGS:
        print("warning: " + SETTINGS["warning"])


def full_name() -> str:
    name = socket.getfqdn()
    if name.split(".")[0] == "localhost":
        raise Failed(1, "cannot determine this host's FQDN: pass it with --id")
    return name


def package_manager(host: Host) -> "Callable[..., int]":
    """The installer, `(host, *names)` to exit status. Raises Failed on an unknown distribution."""
    text = host.read("/etc/os-release") or host.read("/usr/lib/os-release") or ""
    fields = dict(re.findall(r"^(\w+)=[\"']?([^\"'\n]*)", text, re.MULTILINE))
    names = [fields.get("ID", ""), *fields.get("ID_LIKE", "").split()]
    if any(name in DEBIAN for name in names):
        return apt
    if any(name in RED_HAT for name in names):
        return dnf
    raise Failed(2, "this distribution (" + (names[0] or "no os-release") + ") is not supported")


def apt(host: Host, *names: str) -> int:
    host.run("apt-get", "-q", "update")
    options = ["APT::Get::AllowUnauthenticated=false", "Dpkg::Options::=--force-confold"]
    options.append("DPkg::Lock::Timeout=600")  # a new host often runs unattended-upgrades
    words = [word for option in options for word in ("-o", option)]
    return host.run("apt-get", "-q", "-y", *words, "install", "--no-install-recommends", *names)


def dnf(host: Host, *names: str) -> int:
    program = "dnf" if host.has("dnf") else "yum"
    # Debian's python3-venv is a part of Python there
    required = ["python3-pip" if name == "python3-venv" else name for name in names]
    return host.run(program, "-y", "--setopt=gpgcheck=1", "install", *required)


def python_version(host: Host) -> str:
    """Such as 3.9; empty if it is not known."""
    return host.output(PYTHON, "-c", "import sys; print('%d.%d' % sys.version_info[:2])")


def refuse_old_python(host: Host) -> None:
    """Raises Failed. An existing salt-minion may have a Python of its own."""
    if host.has("salt-minion"):
        report = host.output("salt-minion", "--versions-report")
        found = re.search(r"^\s*Python: (\d+\.\d+)", report, re.MULTILINE)
        whose, version = "the existing salt-minion runs on", found.group(1) if found else ""
    else:
        whose, version = "this host has", python_version(host)
    if version and tuple(int(part) for part in version.split(".")) < OLDEST_FOR_AGENT:
        raise Failed(
            2,
            whose + " Python " + version + ", but the agent needs 3.9 or later. Upgrade the "
            "operating system, or install salt-minion from Salt's own packages, which bring a "
            "newer Python, and run this again",
        )


def install_minion(host: Host, packages: "Callable[..., int]") -> None:
    """Install Salt in a virtual environment, unless the host already has a salt-minion."""
    if os.path.exists(host.path("/opt/calamari-agent/bin/salt-minion")):
        return  # the package calamari-agent
    if host.has("salt-minion"):
        refuse_old_minion(host.output("salt-minion", "--version"))
        print(
            "note: the existing salt-minion is kept. If `salt-call ceph.diagnose` later reports "
            "that its Python has no librados, remove it and run this again"
        )
        return
    version = python_version(host)
    number = tuple(int(part) for part in version.split(".")) if version else OLDEST_FOR_VERSIONS
    environment = HOME + "/salt-" + SETTINGS["salt"] + "-python" + (version or "3")
    # Written last: without it the environment is incomplete
    complete = environment + "/calamari-packages"
    required = SETTINGS["packages"] + "\n"
    if host.read(complete) != required:
        if not host.output(PYTHON, "-c", "import ensurepip, rados; print('both')"):
            install_bindings(host, packages)
        create_environment(host, environment, number)
        host.write(complete, required)
    repair_salt(host, environment)
    host.write(environment + "/bin/salt-minion-lean", SETTINGS["program"])
    host.write("/etc/systemd/system/salt-minion.service", UNIT.format(environment=environment))
    host.link("/usr/local/bin/salt-call", environment + "/bin/salt-call")


def refuse_old_minion(stdout: str) -> None:
    """Raises Failed for a version that the master rejects with only a line in its own log."""
    found = re.search(r"(\d+)\.(\d+)", stdout)
    version = tuple(int(part) for part in found.groups()) if found else NEWEST_OLD_LOGIN
    if version < (3006, 12) or (3007, 0) <= version < NEWEST_OLD_LOGIN:
        raise Failed(
            3,
            "the existing salt-minion (" + stdout + ") is too old: its minion key would never "
            "appear in Calamari. Upgrade it to 3006.12, 3007.4 or later, or remove it, and run "
            "this again",
        )


def install_bindings(host: Host, packages: "Callable[..., int]") -> None:
    if packages(host, "python3-venv", "python3-rados") == 0:
        return
    if packages(host, "python3-venv") != 0:
        raise Failed(3, "the package manager could not install Python's venv module")
    print(
        "note: there is no package python3-rados here: the agent will use the ceph CLI and detect "
        "changes more slowly. Add Ceph's repository, install it, and restart salt-minion"
    )


def create_environment(host: Host, environment: str, python: "tuple[int, ...]") -> None:
    """Create the environment and install Salt in it. Raises Failed."""
    # It sees the distribution's librados; what pip installs comes first
    status = host.run(PYTHON, "-m", "venv", "--clear", "--system-site-packages", environment)
    if status != 0:
        raise Failed(3, "the Python environment " + environment + " could not be created")
    pip = [environment + "/bin/python", "-m", "pip", "install", "-q", "--ignore-installed"]
    pip += ["--disable-pip-version-check", "--no-warn-conflicts", "--no-warn-script-location"]
    names = SETTINGS["packages"].split()
    if python < OLDEST_FOR_VERSIONS:
        names = [name.partition("==")[0] for name in names]
    # Salt declares many dependencies, some compiled, that only masters and clouds need
    status = host.run(*pip, *names) or host.run(*pip, "--no-deps", "salt==" + SETTINGS["salt"])
    if status != 0:
        raise Failed(
            3,
            "pip could not install Salt: see its output above. If this host cannot reach a "
            "package index, set a reachable index-url in /etc/pip.conf, and run this again",
        )


def repair_salt(host: Host, environment: str) -> None:
    """Salt 3008 supports Python 3.9, but its minion imports a file whose annotations need 3.10."""
    path = environment + "/lib/python3.9/site-packages/salt/cluster/ring.py"
    line, text = "from __future__ import annotations\n", host.read(path)
    if text is not None and line not in text:
        host.write(path, line + text)


def leave_other_master(host: Host, options: argparse.Namespace) -> None:
    """Raises Failed when the minion here belongs to another master, unless --replace."""
    ours = "/etc/salt/minion.d/calamari.conf"
    others = []
    for pattern in ("/etc/salt/minion", "/etc/salt/minion.d/*.conf"):
        for found in sorted(glob.glob(host.path(pattern))):
            path = "/" + os.path.relpath(found, host.root)
            text = (host.read(path) or "") if path != ours else ""
            for value in re.findall(r"^master:\s*(.*?)\s*(?:#.*)?$", text, re.MULTILINE):
                if value.strip("\"'") != options.master:
                    others.append(path + " names the master " + (value or "(a list)"))
    known = "/etc/salt/pki/minion/minion_master.pub"
    key = host.read(known)
    differs = key is not None and fingerprint(key) != SETTINGS["master_finger"]
    if differs:
        others.append(known + " is the key of another master")
    if others and not options.replace:
        raise Failed(4, "; ".join(others) + ". Use --replace to switch this host over")
    if differs:
        host.back_up(known)
    if others:
        print("note: a later file in minion.d can override the settings in calamari.conf")


def fingerprint(public_key: str) -> str:
    """Salt's fingerprint of a public key: SHA-256 of what is between the first and last line."""
    lines = [line for line in public_key.splitlines(True) if line.strip()]
    digest = hashlib.sha256("".join(lines[1:-1]).encode()).hexdigest()
    return ":".join(digest[start : start + 2] for start in range(0, len(digest), 2))


def connection(master: str, name: str) -> str:
    settings = [
        ("master", master),
        ("id", name),
        ("master_finger", SETTINGS["master_finger"]),
        ("publish_port", int(SETTINGS["publish_port"])),
        ("master_port", int(SETTINGS["ret_port"])),
    ]
    if master.count(":") > 1:  # without this, Salt's sockets speak IPv4 alone
        settings.append(("ipv6", True))
    lines = ["# Written by " + SETTINGS["url"]]
    lines += [key + ": " + json.dumps(value) for key, value in settings]
    return "\n".join(lines) + "\n"


def start(host: Host) -> None:
    if not host.has("systemctl"):
        print("note: there is no systemctl here: start salt-minion yourself")
        return
    if host.root == "/":
        host.run("systemctl", "daemon-reload")
    status = host.run("systemctl", "enable", "salt-minion")
    if host.root == "/":
        status = status or host.run("systemctl", "restart", "salt-minion")
    if status != 0:
        raise Failed(1, "salt-minion was not started: see systemctl status salt-minion")


def print_fingerprint(host: Host, name: str) -> None:
    """Print the fingerprint to verify before the minion key is accepted."""
    if host.dry or host.root != "/":
        return
    deadline = time.monotonic() + KEY_WAIT
    key = None
    while key is None and time.monotonic() < deadline:
        key = host.read("/etc/salt/pki/minion/minion.pub")
        time.sleep(0 if key else 0.5)
    print("\nThis host is " + name + ". Verify this fingerprint and accept its minion key:")
    print("    " + (fingerprint(key) if key else "salt-call --local key.finger"))
    print("in Calamari (" + SETTINGS["url"].rpartition("/")[0] + ") or, on the server, with")
    print("    calamari-ctl key accept " + name)


if __name__ == "__main__":
    sys.exit(main())
