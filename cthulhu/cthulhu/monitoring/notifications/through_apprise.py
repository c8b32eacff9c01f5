"""Targets of kind `apprise`: the chats and push services that Apprise reaches over the network."""

from __future__ import annotations

import json
import re
import subprocess
import sys
from typing import Any
from urllib.parse import unquote

from ...errors import Invalid, NotDelivered
from .chat import without_mentions
from .message import Message

SCHEMES = frozenset(
    [
        "apprise",
        "apprises",
        "bark",
        "barks",
        "dingtalk",
        "discord",
        "feishu",
        "form",
        "forms",
        "gchat",
        "gotify",
        "gotifys",
        "hassio",
        "hassios",
        "jira",
        "json",
        "jsons",
        "lark",
        "line",
        "matrix",
        "matrixs",
        "mmost",
        "mmosts",
        "ncloud",
        "nclouds",
        "nctalk",
        "nctalks",
        "ntfy",
        "ntfys",
        "opsgenie",
        "pagertree",
        "pbul",
        "pover",
        "prowl",
        "pushy",
        "rocket",
        "rockets",
        "signal",
        "signals",
        "signl4",
        "slack",
        "splunk",
        "tgram",
        "threema",
        "twilio",
        "victorops",
        "vonage",
        "wecombot",
        "whatsapp",
        "workflow",
        "workflows",
        "wxteams",
        "zulip",
    ]
)
"""Apprise also has services that write to this machine's desktop, logs and devices."""
TIMEOUT = 75.0
"""Its first start compiles some hundred modules."""
_READS_FILES = re.compile(r"[?&;][^=&;]*(?:template|file|attach|pgp|cert|store)", re.IGNORECASE)


def require_valid(url: str) -> str:
    """Return the URL without its secret part. Raises Invalid."""
    scheme = url.partition("://")[0].lower()
    # Apprise would take what follows a blank or a comma for a further URL
    if scheme not in SCHEMES or re.search(r"\s|,\w+://", url) or not url.isprintable():
        known = ", ".join(sorted(SCHEMES))
        raise Invalid(f"Must be one URL of Apprise, with one of: {known}", field="webhook_url")
    if _READS_FILES.search(unquote(url)):
        raise Invalid("Options that name a file of the server are not allowed", field="webhook_url")
    try:
        _run({"url": url})
    except NotDelivered as error:
        raise Invalid(error.detail, field="webhook_url") from None
    return f"{scheme}://…"


def send(settings: dict[str, Any], secrets: dict[str, str], message: Message) -> str:
    is_good = message.subject.startswith(("RESOLVED", "RECOVERY"))
    is_bad = message.subject.startswith(("ERROR", "CRITICAL"))
    kind = (
        "info" if message.is_test else "success" if is_good else "failure" if is_bad else "warning"
    )
    _run(
        {
            "url": secrets["webhook_url"],
            "title": without_mentions(f"[Calamari] {message.subject}"),
            "body": without_mentions(message.text_with_link),
            "type": kind,
        }
    )
    return ""


def _run(job: dict[str, str]) -> None:
    """The URL goes to standard input, because other users can see a command line."""
    words = [sys.executable, "-m", f"{__package__}.apprise_program"]
    try:
        done = subprocess.run(
            words, input=json.dumps(job), capture_output=True, text=True, timeout=TIMEOUT
        )
    except subprocess.TimeoutExpired:
        raise NotDelivered(f"Timed out after {TIMEOUT:g} s") from None
    if done.returncode:
        is_crash = "Traceback" in done.stderr  # it could show the URL
        raise NotDelivered("Apprise has crashed" if is_crash else done.stderr.strip()[-300:])
