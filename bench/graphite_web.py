"""Stock graphite-web 1.1.10 for comparison, in its own gunicorn, with the Django it requires."""

from __future__ import annotations

import os
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from calamari_demo import processes

ENVIRONMENT = Path(sys.prefix) / "peers" / "graphite-web"
"""In the project's own environment, so that `make clean` removes it, too."""
PACKAGES = ("graphite-web==1.1.10", "whisper==1.1.10", "gunicorn", "gevent")
SETTINGS = """
SECRET_KEY = "of this run"
WHISPER_DIR = {whisper!r}
STORAGE_DIR = LOG_DIR = CONF_DIR = {directory!r}
CARBONLINK_HOSTS = []
TIME_ZONE = "UTC"
"""


def install() -> None:
    """Create its virtual environment, once."""
    stamp = ENVIRONMENT / ".stamp"
    if stamp.exists():
        return
    print("Installing graphite-web for comparison", flush=True)
    subprocess.run(["/usr/bin/python3", "-m", "venv", "--clear", str(ENVIRONMENT)], check=True)
    pip = [str(ENVIRONMENT / "bin" / "python"), "-m", "pip", "install", "-q"]
    pip += ["--disable-pip-version-check"]
    # Otherwise it puts itself into /opt/graphite.
    environment = os.environ | {"GRAPHITE_NO_PREFIX": "True"}
    subprocess.run([*pip, "setuptools<81", "wheel"], check=True, env=environment)
    subprocess.run([*pip, "--no-build-isolation", *PACKAGES], check=True, env=environment)
    stamp.touch()


@contextmanager
def graphite_web(directory: Path, whisper: Path, port: int) -> Iterator[str]:
    """Runs it with one gevent worker, as Calamari's web process is run here; yields its URL."""
    install()
    directory.mkdir()
    (directory / "local_settings.py").write_text(
        SETTINGS.format(whisper=f"{whisper}/", directory=str(directory))
    )
    argv = [str(ENVIRONMENT / "bin" / "python"), "-m", "gunicorn", "-k", "gevent", "-w", "1"]
    argv += ["--keep-alive", "75", "--timeout", "60", "-b", f"127.0.0.1:{port}"]
    environment = {
        "PYTHONPATH": str(directory),
        "GRAPHITE_SETTINGS_MODULE": "local_settings",
        "HOME": str(directory),
    }
    child = processes.spawn(
        directory,
        "graphite-web",
        [*argv, "graphite.wsgi:application"],
        log=directory / "graphite-web.log",
        environment=environment,
    )
    try:
        yield f"http://127.0.0.1:{port}"
    finally:
        processes.end(directory, ["graphite-web"], timeout=10)
        child.wait(timeout=10)
