"""`python -m cthulhu.monitoring.notifications.apprise_program`: one call to Apprise.

It reads JSON with `url`, and with a `message` unless the URL is only to be checked. It prints the
reason of a failure, and exits with 1. Apprise loads all its services, so cthulhu itself does not
import it.
"""

from __future__ import annotations

import json
import logging
import re
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from typing import Any

import apprise
import requests
from apprise import NotifyFormat, NotifyType, OverflowMode
from apprise.conversion import convert_between

_RENDER_MARKDOWN = "discord", "mmost", "rocket", "zulip", "slack", "gchat", "wxteams", "workflow"
"""The beginnings of the schemes of services that interpret markup in plain text."""
_TYPES = {
    "CRITICAL": NotifyType.FAILURE,
    "ERROR": NotifyType.FAILURE,
    "WARNING": NotifyType.WARNING,
    "RECOVERY": NotifyType.SUCCESS,
    "INFO": NotifyType.WARNING,
}
_PRIORITIES = {"CRITICAL": 1, "ERROR": 2, "WARNING": 3, "RECOVERY": 5, "INFO": 5}
"""Those of Opsgenie and Jira, where 1 is the highest."""
_ID_ATTRIBUTES = {
    "bark": "notification_id",
    "barks": "notification_id",
    "hassio": "nid",
    "hassios": "nid",
    "jira": "alias",
    "opsgenie": "alias",
    "pagertree": "thirdparty",
    "signl4": "external_id",
    "splunk": "entity_id",
    "victorops": "entity_id",
}
"""By scheme: the id under which a message replaces, joins or resolves an earlier one."""
_REDIRECTS_WITHOUT_BODY = 301, 302, 303
_MARGIN = 16
"""Bytes for what Apprise puts between a title and a body."""


@dataclass(frozen=True)
class Message:
    """`short_text` stands in for a `text` that is too long. `severity` names a `Severity`."""

    id: str
    title: str
    text: str
    short_text: str
    link: str
    severity: str
    is_test: bool


class _Warnings(logging.Handler):
    def __init__(self) -> None:
        super().__init__(logging.WARNING)
        self.last = ""

    def emit(self, record: logging.LogRecord) -> None:
        self.last = record.getMessage()


def main() -> None:
    job = json.load(sys.stdin)
    warnings = _Warnings()
    logging.getLogger("apprise").addHandler(warnings)
    sender = apprise.Apprise()
    if not sender.add(job["url"]):
        sys.exit("Apprise does not accept this URL. Its manual has the form for each service")
    if "message" not in job:
        return
    with _recorded_responses() as responses:
        is_accepted = _notify(sender, job["url"], Message(**job["message"]))
    for response in responses:
        if response.request.method != "GET" and response.status_code in _REDIRECTS_WITHOUT_BODY:
            sys.exit(f"The service redirects with {response.status_code}, which drops the message")
    if not is_accepted:
        sys.exit(_without_secrets(warnings.last or "Apprise gives no reason", job["url"]))
    if not responses:
        sys.exit("Apprise has sent nothing for this URL")


@contextmanager
def _recorded_responses() -> Iterator[list[requests.Response]]:
    """Collect the HTTP responses, because Apprise also reports success if it has sent nothing."""
    responses: list[requests.Response] = []
    adapter: Any = requests.adapters.HTTPAdapter
    send = adapter.send

    def send_and_record(*arguments: Any, **keywords: Any) -> requests.Response:
        response: requests.Response = send(*arguments, **keywords)
        responses.append(response)
        return response

    adapter.send = send_and_record
    try:
        yield responses
    finally:
        adapter.send = send


def _notify(sender: apprise.Apprise, url: str, message: Message) -> bool:
    """Send the message to the only service of `sender`, and return whether Apprise succeeded."""
    service: Any = sender[0]
    scheme = url.partition("://")[0].lower()
    # The failure of an optional service counts as a success
    service.optional = False
    if not re.search(r"[?&;]overflow=", url, re.IGNORECASE):
        service.overflow_mode = OverflowMode.TRUNCATE
    _give_own_id(service, scheme, message)
    _open_incident(service, scheme, message)
    is_code = service.notify_format == "markdown" or scheme.startswith(_RENDER_MARKDOWN)
    title, body = _fitted(service, message, is_code)
    kind = NotifyType.INFO if message.is_test else _TYPES[message.severity]
    return bool(sender.notify(body, title, kind, body_format="text"))


def _give_own_id(service: Any, scheme: str, message: Message) -> None:
    """Keep a message from replacing or resolving an earlier one about another problem."""
    attribute = _ID_ATTRIBUTES.get(scheme)
    if attribute and (shared_id := getattr(service, attribute)):
        setattr(service, attribute, f"{shared_id}-{message.id}")


def _open_incident(service: Any, scheme: str, message: Message) -> None:
    """Make a service for incidents show each message: it cannot resolve a single problem.

    Any other action would refer to an incident that Apprise does not know, and have no effect.
    """
    is_harmless = message.is_test or message.severity == "RECOVERY"
    if scheme in ("opsgenie", "jira"):
        service.action = "new"
        has_default_priority = service.priority == service.template_args["priority"]["default"]
        if is_harmless or has_default_priority:
            service.priority = _PRIORITIES[message.severity]
    elif scheme in ("splunk", "victorops"):
        service.mapping |= {NotifyType.SUCCESS: "INFO", NotifyType.INFO: "INFO"}
        if is_harmless or service.action not in ("critical", "warning", "info"):
            service.action = "map"
    elif scheme == "pagertree":
        service.action = "create"
        if is_harmless:
            service.urgency = "low"
    elif scheme == "signl4":
        service.action = "trigger"
        service.status = None


def _fitted(service: Any, message: Message, is_code: bool) -> tuple[str, str]:
    """Return a title and a body within the service's limit, unless its URL chooses another way.

    Apprise would only cut the end off, with the link, the end of the code block and whole problems.
    """
    title, body = _composed(message, message.text, is_code)
    if service.overflow_mode != OverflowMode.TRUNCATE or _fits(service, title, body):
        return title, body
    text = message.short_text
    while True:
        title, body = _composed(message, f"{text}…\n", is_code)
        if not text or _fits(service, title, body):
            return title, body
        text = text[: len(text) * 9 // 10]


def _composed(message: Message, text: str, is_code: bool) -> tuple[str, str]:
    body = f"{text}\n{message.link}\n" if message.link else text
    if not is_code:
        return message.title, body
    code = f"{message.title}\n{body}".replace("```", "'''")
    return "Calamari", f"```\n{code}\n```"


def _fits(service: Any, title: str, body: str) -> bool:
    """Measure in bytes and with the title, because some services count those."""
    service_format = service.resolve_format(NotifyFormat.TEXT)
    text = f"{title}\n{body}"
    converted = convert_between(NotifyFormat.TEXT, service_format, text)  # type: ignore[no-untyped-call]
    return bool(len(converted.encode()) + _MARGIN <= service.body_maxlen)


def _without_secrets(reason: str, url: str) -> str:
    """Remove the parts of the URL, which some of Apprise's messages repeat."""
    for part in sorted(re.findall(r"[^:/?&=@#]{6,}", url.partition("://")[2]), key=len):
        reason = reason.replace(part, "…")
    return reason


if __name__ == "__main__":
    main()
