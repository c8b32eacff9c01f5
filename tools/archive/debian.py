"""Fetches and unpacks packages of a newer Debian, without root and without installing them.

apt runs with lists and a status of its own. It checks the signature of the suite's index against
Debian's keyring, and each package against that index. No maintainer script runs.
"""

from __future__ import annotations

import hashlib
import os
import platform
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from .commands import BuildFailed, run

SUITE = "forky"
"""Debian 14 is the first whose Ceph reads keys of the type aes256k."""
KEYRING = Path("/usr/share/keyrings/debian-archive-keyring.gpg")
MIRROR_VARIABLE = "CALAMARI_DEBIAN_MIRROR"
# apt reads this after the machine's settings, whose proxies and credentials therefore still apply
_APT_SETTINGS = """\
#clear APT::Update;
#clear APT::Install;
#clear AptCli::Hooks;
#clear APT::Default-Release;
#clear APT::Architectures;
#clear DPkg;
Dir::State "{place}/state";
Dir::State::lists "{place}/state/lists";
Dir::State::status "{place}/status";
Dir::Cache "{place}/cache";
Dir::Cache::archives "{place}/cache/archives";
Dir::Cache::pkgcache "pkgcache.bin";
Dir::Cache::srcpkgcache "";
Dir::Log "{place}";
Dir::Etc::sourcelist "{place}/sources.list";
Dir::Etc::sourceparts "/dev/null";
Dir::Etc::preferences "/dev/null";
Dir::Etc::preferencesparts "/dev/null";
Acquire::Retries "1";
Acquire::AllowInsecureRepositories "false";
Acquire::AllowWeakRepositories "false";
APT::Get::AllowUnauthenticated "false";
APT::Update::Error-Mode "any";
APT::Install-Recommends "false";
APT::Install-Suggests "false";
APT::Sandbox::User "root";
"""


@dataclass(frozen=True, order=True)
class Package:
    name: str
    version: str
    source: str
    source_version: str
    sha256: str


class Unpacked:
    """The files of some packages, below `root`."""

    def __init__(self, root: Path, files: Sequence[Path]) -> None:
        root.mkdir()
        self.root = root.resolve()
        self.owners: dict[Path, Package] = {}
        fields = "${Package} ${Version} ${source:Package} ${source:Version}"
        for file in files:
            facts = run("dpkg-deb", "--show", f"--showformat={fields}", file).split()
            package = Package(*[*facts, hashlib.sha256(file.read_bytes()).hexdigest()])
            for name in run("dpkg-deb", "--vextract", file, root).splitlines():
                self.owners[self.root / name] = package

    def one(self, pattern: str) -> Path:
        """Find the only file that matches. Raises BuildFailed."""
        found = list(self.root.glob(pattern))
        if len(found) != 1:
            raise BuildFailed(f"The packages of {SUITE} have {len(found)} files like {pattern}")
        return found[0]


def is_debian() -> bool:
    try:
        return platform.freedesktop_os_release()["ID"] == "debian"
    except OSError:
        return False


def find_mirrors() -> list[str]:
    """List the machine's sources of packages that can be Debian's own, the likeliest first."""
    if chosen := os.environ.get(MIRROR_VARIABLE):
        return [chosen]
    if not is_debian():
        raise BuildFailed(f"This needs Debian, or apt, {KEYRING} and a mirror in {MIRROR_VARIABLE}")
    codename = platform.freedesktop_os_release().get("VERSION_CODENAME")
    releases = codename, "oldoldstable", "oldstable", "stable", "testing", "unstable", "sid"
    fields = "$(RELEASE) $(COMPONENT) $(REPO_URI)"
    mirrors = []
    for line in run(
        "apt-get", "indextargets", "--no-release-info", "--format", fields
    ).splitlines():
        release, component, address = line.split(" ", 2)
        if release in releases and component == "main" and address not in mirrors:
            mirrors.append(address)
    if not mirrors:
        raise BuildFailed(f"apt knows no mirror of Debian: name one in {MIRROR_VARIABLE}")
    return sorted(mirrors, key=lambda address: not address.endswith("/debian/"))


def fetch(place: Path, with_dependencies: Sequence[str], alone: Sequence[str]) -> Unpacked:
    """Download and unpack packages in the empty directory `place`. Raises BuildFailed."""
    downloads = place / "cache/archives"
    (downloads / "partial").mkdir(parents=True)
    (place / "state/lists/partial").mkdir(parents=True)
    (place / "status").touch()
    (place / "apt.conf").write_text(_APT_SETTINGS.format(place=place))
    _read_index(place)
    _apt_get(place, "install", "--download-only", *with_dependencies)
    _apt_get(place, "download", *alone)
    return Unpacked(place / "root", sorted(downloads.glob("*.deb")))


def _read_index(place: Path) -> None:
    """Read the suite's index from the first mirror that has it with Debian's signature."""
    failures = []
    for mirror in find_mirrors():
        source = f"deb [signed-by={KEYRING} target=Packages] {mirror} {SUITE} main\n"
        (place / "sources.list").write_text(source)
        try:
            _apt_get(place, "update")
        except BuildFailed as failure:
            failures.append(failure)
        else:
            return
    if "NO_PUBKEY" in str(failures[0]):
        raise BuildFailed(f"{failures[0]}\nThe package debian-archive-keyring may need an update")
    raise failures[0]


def _apt_get(place: Path, *words: str) -> None:
    run("apt-get", "-qq", "--config-file", place / "apt.conf", *words, cwd=place / "cache/archives")
