"""graphite-web itself, with its own finder, reader and renderers, and only what it needs to start.

Run as a program: reads a list of query strings as JSON, writes the list of [status, content type,
body in base64] that its renderView answers.
"""

from __future__ import annotations

import base64
import json
import os
import subprocess
import sys
from pathlib import Path

SETTINGS = """
GRAPHITE_WEB_APP_SETTINGS_LOADED = True
SECRET_KEY = "only-for-this-run"
INSTALLED_APPS = ("django.contrib.contenttypes", "django.contrib.auth", "graphite.account",
                  "graphite.events", "graphite.tags", "tagging")
MIDDLEWARE = ()
DATABASES = {}
STORAGE_DIR = LOG_DIR = CONF_DIR = "/nonexistent"
WHISPER_DIR = STORE
STANDARD_DIRS = [STORE]
CARBONLINK_HOSTS = []
TAGDB = "graphite.tags.base.DummyTagDB"
LOG_FILE_INFO = LOG_FILE_EXCEPTION = LOG_FILE_CACHE = LOG_FILE_RENDERING = "-"
LOG_INFO_PERFORMANCE = False
"""


def peer_answers(store: Path, queries: list[str], directory: Path) -> list[tuple[int, str, bytes]]:
    """What graphite-web says to each query."""
    (directory / "peer_settings.py").write_text(f"STORE = {str(store) + '/'!r}\n{SETTINGS}")
    environment = os.environ | {
        "PYTHONPATH": str(directory),
        "DJANGO_SETTINGS_MODULE": "graphite.settings",
        "GRAPHITE_SETTINGS_MODULE": "peer_settings",
    }
    done = subprocess.run(
        [sys.executable, __file__],
        input=json.dumps(queries),
        capture_output=True,
        text=True,
        env=environment,
        check=True,
        timeout=120,
    )
    answers = json.loads(done.stdout.splitlines()[-1])
    return [(status, kind, base64.b64decode(body)) for status, kind, body in answers]


def main() -> None:
    from calamari_web.graphite import shims

    shims.install()
    import django

    django.setup()
    from django.test import RequestFactory
    from graphite.render.views import renderView

    answers = []
    for query in json.load(sys.stdin):
        try:
            reply = renderView(RequestFactory().get(f"/render?{query}&noCache=1"))
        except Exception as error:  # Django would make a page of it, with status 500
            answers.append((500, repr(error), ""))
            continue
        body = base64.b64encode(reply.content).decode()
        answers.append((reply.status_code, reply["Content-Type"], body))
    print(json.dumps(answers))


if __name__ == "__main__":
    main()
