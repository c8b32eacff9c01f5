"""`python -m cthulhu.monitoring.notifications.apprise_program`: one call to Apprise.

It reads JSON with `url`, and with `title` and `body` unless the URL is only to be checked. It
prints the reason of a failure, and exits with 1. Apprise loads all its services, so cthulhu itself
does not import it.
"""

from __future__ import annotations

import json
import logging
import re
import sys

import apprise

_RENDER_MARKDOWN = "discord", "mmost", "rocket", "zulip", "slack", "gchat", "wxteams", "workflow"
"""The beginnings of the schemes of services that interpret markup in plain text."""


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
    if "body" not in job:
        return
    service = sender[0]
    title, body = job["title"], job["body"]
    if service.notify_format == "markdown" or job["url"].lower().startswith(_RENDER_MARKDOWN):
        title, body = "Calamari", "```\n" + f"{title}\n{body}".replace("```", "'''") + "\n```"
    if not sender.notify(body, title, job["type"], body_format="text"):
        # Some of its messages repeat a part of the URL
        reason = warnings.last or "Apprise gives no reason"
        for part in sorted(re.findall(r"[^:/?&=@#]{6,}", job["url"].partition("://")[2]), key=len):
            reason = reason.replace(part, "…")
        sys.exit(reason)


if __name__ == "__main__":
    main()
