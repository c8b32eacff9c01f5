"""tools/install.sh for `make serve`, `make wheel` and `make test-fast`, on a machine without dpkg.

The scripts are copies that read another os-release, and find only the programs of a test's own
directory. Its interpreters are this Python, disguised as another version.
"""

from __future__ import annotations

import mmap
import os
import shutil
import socket
import subprocess
import sys
from pathlib import Path

import pytest

pytestmark = pytest.mark.thorough

REPOSITORY = Path(__file__).resolve().parents[2]
PROGRAMS = ("cat", "dirname", "git", "grep", "realpath", "rm", "sed", "sha256sum", "xargs")
PYTHON = """\
#!{python} -IS
import sys
if sys.argv[1] == "-m":
    sys.exit("chosen: " + sys.argv[0])
if sys.argv[1] != "-V":
    sys.executable = sys.argv[0]
    sys.version_info = (3, {minor})
    {defect}
    exec(sys.stdin.read() if sys.argv[-1] == "-" else sys.argv[-1])
"""
ROCKY = 'ID=rocky\nID_LIKE="rhel centos fedora"'


class Machine:
    def __init__(self, root: Path) -> None:
        self.root = root
        for name in ("install.sh", "apt.sh", "prerequisites.sh"):
            script = (REPOSITORY / "tools" / name).read_text()
            for path in ("/etc/os-release", "/usr/bin/python3", "/proc/cpuinfo"):
                script = script.replace(path, f"{root}{path}")
            self.write(f"tools/{name}", script)
        self.write("requirements/build.txt", "uv\n")
        self.write(".python-version", (REPOSITORY / ".python-version").read_text())
        self.write("proc/cpuinfo", "flags : sse2 ssse3 sse4_2 popcnt\n")
        self.write("bin/id", "#!/bin/sh\necho 1000\n")
        for program in PROGRAMS:
            (root / "bin" / program).symlink_to(shutil.which(program))

    def write(self, path: str, text: str) -> None:
        file = self.root / path
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(text)
        file.chmod(0o755)

    def add_python(self, path: str, minor: int, defect: str = "") -> None:
        self.write(path, PYTHON.format(python=sys.executable, minor=minor, defect=defect))

    def install(self, kind: str = "serve", **variables: str) -> str:
        """Run the installer, which fails at the latest when it creates .venv. Return its errors."""
        environment = {"PATH": f"{self.root}/bin", **variables}
        command = [self.root / "tools/install.sh", kind]
        done = subprocess.run(command, env=environment, capture_output=True, text=True)
        assert done.returncode == 1, done
        return done.stderr.replace(str(self.root), "")


@pytest.fixture
def machine(tmp_path: Path) -> Machine:
    return Machine(tmp_path)


@pytest.mark.parametrize("kind", ["serve", "wheel", "test-fast"])
def test_python_3_15_is_preferred_and_then_the_systems(machine, kind):
    machine.add_python("usr/bin/python3", 11)
    machine.add_python("bin/python3", 13)
    assert machine.install(kind) == "chosen: /usr/bin/python3\n"
    machine.add_python("bin/python3.15", 15)
    assert machine.install(kind) == "chosen: /bin/python3.15\n"


def test_python_3_15_is_passed_over_on_a_cpu_that_its_numpy_cannot_use(machine):
    machine.write("proc/cpuinfo", "flags : sse2 pni cx16\n")
    machine.add_python("bin/python3.15", 15)
    assert "python3.15 gets a NumPy that needs a CPU of x86-64-v2" in machine.install()
    machine.add_python("usr/bin/python3", 11)
    assert machine.install() == "chosen: /usr/bin/python3\n"


def test_python_3_15_needs_a_newer_sqlite(machine):
    machine.add_python("bin/python3.15", 15, "__import__('sqlite3').sqlite_version_info = (3, 34)")
    assert "Django needs 3.37" in machine.install()


def test_an_environment_that_is_in_use_is_not_replaced(machine):
    machine.add_python("opt/python", 15)
    machine.add_python("usr/bin/python3", 11)
    machine.write(".venv/lib/module.so", "compiled")
    (machine.root / ".venv/bin").mkdir()
    (machine.root / ".venv/bin/python").symlink_to(machine.root / "opt/python")
    chosen = {"CALAMARI_BASE_PYTHON": f"{machine.root}/usr/bin/python3"}
    with (machine.root / ".venv/lib/module.so").open("r+b") as file, mmap.mmap(file.fileno(), 0):
        assert f"The processes are: {os.getpid()}." in machine.install(**chosen)
    assert (machine.root / ".venv/lib/module.so").exists()
    assert machine.install(**chosen) == "chosen: /usr/bin/python3\n"


def test_a_first_installation_ignores_processes_that_use_the_same_path(machine):
    """A deleted file stands for the environment of a server in another mount namespace."""
    machine.add_python("usr/bin/python3", 11)
    machine.write(".venv/lib/module.so", "compiled")
    with (machine.root / ".venv/lib/module.so").open("r+b") as file, mmap.mmap(file.fileno(), 0):
        shutil.rmtree(machine.root / ".venv")
        assert machine.install() == "chosen: /usr/bin/python3\n"


@pytest.mark.parametrize("name", ["python3", "python3.12"])
def test_another_python_is_taken_if_the_systems_is_too_old(machine, name):
    machine.add_python("usr/bin/python3", 9)
    machine.add_python(f"bin/{name}", 12)
    assert machine.install() == f"chosen: /bin/{name}\n"


def test_an_environment_keeps_its_python_until_the_variable_chooses_another(machine):
    machine.add_python("usr/bin/python3", 11)
    machine.add_python("opt/python", 12)
    machine.add_python("bin/python3.13", 13)
    (machine.root / ".venv/bin").mkdir(parents=True)
    (machine.root / ".venv/bin/python").symlink_to(machine.root / "opt/python")
    assert machine.install() == "chosen: /opt/python\n"
    assert machine.install(CALAMARI_BASE_PYTHON="python3.13") == "chosen: /bin/python3.13\n"


def test_a_chosen_python_that_is_unusable_is_not_replaced_by_another(machine):
    machine.add_python("usr/bin/python3", 11)
    machine.add_python("bin/old", 10)
    assert "CALAMARI_BASE_PYTHON=old is Python 3.10." in machine.install(CALAMARI_BASE_PYTHON="old")
    assert "CALAMARI_BASE_PYTHON=absent cannot be run." in machine.install(
        CALAMARI_BASE_PYTHON="absent"
    )


@pytest.mark.parametrize(
    ("release", "advice"),
    [
        ("ID=ubuntu\nID_LIKE=debian\nVERSION_ID=22.04", "apt-get install python3.11-venv"),
        (ROCKY, "dnf install python3.12"),
        ("ID=sles\nID_LIKE=suse", "zypper install python311"),
        ("ID=debian\nVERSION_ID=11", "uv python install 3.15"),
        ("", "uv python install 3.15"),
    ],
    ids=["ubuntu", "rocky", "suse", "debian-11", "unknown"],
)
def test_the_advice_for_an_old_python_fits_the_distribution(machine, release, advice):
    machine.write("etc/os-release", release)
    machine.add_python("usr/bin/python3", 9)
    needed, found, remedy, variable, archive = machine.install().splitlines()
    assert "Python 3.11 or newer" in needed
    assert found == "  /usr/bin/python3 is Python 3.9."
    assert remedy.endswith(advice)
    assert "CALAMARI_BASE_PYTHON" in variable
    assert "docs/serve.md" in archive


def test_a_missing_module_is_named_with_its_package(machine):
    machine.write("etc/os-release", "ID=debian\nVERSION_ID=12")
    machine.add_python("usr/bin/python3", 11, "sys.modules['ensurepip'] = None")
    errors = machine.install()
    assert "/usr/bin/python3 lacks the module ensurepip" in errors
    assert "apt-get install python3-venv" in errors


def test_an_old_sqlite_calls_for_a_python_from_elsewhere(machine):
    machine.write("etc/os-release", ROCKY)
    machine.add_python("bin/python3", 12, "__import__('sqlite3').sqlite_version_info = (3, 26)")
    errors = machine.install()
    assert "Django needs 3.31" in errors
    assert "dnf" not in errors


def test_a_missing_program_is_named_with_its_package(machine):
    machine.write("etc/os-release", ROCKY)
    (machine.root / "bin/xargs").unlink()
    assert "xargs is missing. Install it as root: dnf install findutils" in machine.install()


def test_the_demo_says_that_it_needs_debian(machine):
    assert "the demo needs Debian 12 or 13. This machine has no dpkg." in machine.install("run")
    machine.write("bin/dpkg-query", "#!/bin/sh\n")
    machine.add_python("usr/bin/python3", 10)
    assert "/usr/bin/python3 is older than 3.11" in machine.install("run")


@pytest.mark.slow
@pytest.mark.rotating
def test_without_a_network_the_real_pip_fails_with_a_pointer_to_the_archive(machine):
    with socket.socket() as not_listening:
        not_listening.bind(("127.0.0.1", 0))
        errors = machine.install(
            CALAMARI_BASE_PYTHON=sys.executable,
            PIP_CONFIG_FILE="/dev/null",
            PIP_INDEX_URL=f"http://127.0.0.1:{not_listening.getsockname()[1]}/",
        )
    assert "This step needs a network" in errors
    assert "use the archive: see docs/serve.md" in errors
    assert "No matching distribution" not in errors
