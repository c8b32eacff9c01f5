"""Targets of kind `apprise`: the chats and push services that Apprise reaches over the network."""

from __future__ import annotations

import hashlib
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
        "pbul",
        "pover",
        "prowl",
        "pushy",
        "rocket",
        "rockets",
        "signal",
        "signals",
        "slack",
        "tgram",
        "threema",
        "twilio",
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
FORMER_SCHEMES = frozenset(["jira", "opsgenie", "pagertree", "signl4", "splunk", "victorops"])
"""Release 2.4.0 allowed these services for incidents, in which Apprise cannot resolve one problem."""
TIMEOUT = 75.0
"""Its first start compiles some hundred modules."""
_READS_FILES = re.compile(r"[?&;][^=&;]*(?:template|file|attach|pgp|cert|store)", re.IGNORECASE)


def require_valid(url: str, stored_address: str) -> str:
    """Return the URL without its secret part. Raises Invalid.

    A target that is stored with one of the former schemes may keep it.
    """
    scheme = url.partition("://")[0].lower()
    address = f"{scheme}://…"
    if scheme in FORMER_SCHEMES and address != stored_address:
        raise Invalid(
            f"Apprise cannot resolve a single problem in {scheme}. Use a target of kind "
            "alertmanager, or the service's own address for email",
            field="webhook_url",
        )
    is_known = scheme in SCHEMES | FORMER_SCHEMES
    # Apprise would take what follows a blank or a comma for a further URL
    if not is_known or re.search(r"\s|,\w+://", url) or not url.isprintable():
        known = ", ".join(sorted(SCHEMES))
        raise Invalid(f"Must be one URL of Apprise, with one of: {known}", field="webhook_url")
    if _READS_FILES.search(unquote(url)):
        raise Invalid("Options that name a file of the server are not allowed", field="webhook_url")
    try:
        _run({"url": url})
    except NotDelivered as error:
        raise Invalid(error.detail, field="webhook_url") from None
    return address


def send(settings: dict[str, Any], secrets: dict[str, str], message: Message) -> str:
    """Pass the message to the program, as its `Message`. Raises NotDelivered."""
    fields = {
        "id": hashlib.sha256(message.id.encode()).hexdigest()[:16],
        "title": without_mentions(f"[Calamari] {message.subject}"),
        "text": without_mentions(message.text),
        "short_text": without_mentions(message.short_text or message.text),
        "link": without_mentions(message.link),
        "severity": message.severity.name,
        "is_test": message.is_test,
    }
    _run({"url": secrets["webhook_url"], "message": fields})
    return ""


def _run(job: dict[str, Any]) -> None:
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
