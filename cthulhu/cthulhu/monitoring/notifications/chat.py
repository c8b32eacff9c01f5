"""Webhook bodies for chat services, in which event text is never interpreted as markup.

Based on their documentation: Microsoft's "Create and send messages" (Adaptive Cards), Google's
"spaces.messages" and "Format messages", Discord's "Execute Webhook".
"""

from __future__ import annotations

import html
import re
from collections.abc import Callable
from typing import Any, Final
from urllib.parse import urlsplit

from .message import Message

Body = dict[str, Any]
TEAMS_LINES: Final = 40
TEAMS_LINE: Final = 250
"""Teams accepts 28 KB; at up to four bytes a character, these limits give under 20 in practice."""
GOOGLE_CHAT_BYTES: Final = 30_000
"""The limit is 32,000 for the whole message."""
SLACK_CHARACTERS: Final = 3500
DISCORD_CHARACTERS: Final = 2000


def teams(message: Message) -> Body:
    """A card for the workflow "Post to a channel when a webhook request is received". TextRun,
    unlike TextBlock, does not interpret Markdown."""
    lines = _lines(message)
    shown = [line[:TEAMS_LINE] for line in lines[:TEAMS_LINES]]
    if len(lines) > len(shown):
        shown.append("…")
    card: Body = {
        "$schema": "http://adaptivecards.io/schemas/adaptive-card.json",
        "type": "AdaptiveCard",
        "version": "1.2",
        "body": [_paragraph(line, is_title=not index) for index, line in enumerate(shown)],
    }
    if message.link:
        card["actions"] = [
            {"type": "Action.OpenUrl", "title": "Open Calamari", "url": message.link}
        ]
    kind = "application/vnd.microsoft.card.adaptive"
    attachment = {"contentType": kind, "contentUrl": None, "content": card}
    return {"type": "message", "attachments": [attachment]}


def google_chat(message: Message) -> Body:
    """Google Chat refuses unknown fields."""
    text = "\n".join(_lines(message)).encode()[:GOOGLE_CHAT_BYTES].decode(errors="ignore")
    # This would mention users even inside a code block.
    return {"text": _as_code(text.replace("<users/", "< users/"), message.link)}


def slack(message: Message) -> Body:
    """Mattermost and Rocket.Chat take this too. Slack reserves `&`, `<` and `>` even in code."""
    text = without_mentions("\n".join(_lines(message)))[:SLACK_CHARACTERS]
    return {"text": _as_code(html.escape(text, quote=False), message.link)}


def without_mentions(text: str) -> str:
    """Put a space without width after what could begin a mention."""
    return re.sub(r"(@|<(?=[!#@]|users/))", "\\1\u200b", text)


def discord(message: Message) -> Body:
    room = DISCORD_CHARACTERS - len(_as_code("", message.link))
    text = "\n".join(_lines(message))
    text = text if len(text) <= room else text[: room - 1] + "…"
    return {"content": _as_code(text, message.link), "allowed_mentions": {"parse": []}}


BODIES: Final[dict[str, Callable[[Message], Body]]] = {
    "slack": slack,
    "teams": teams,
    "google_chat": google_chat,
    "discord": discord,
}


def format_of(url: str) -> str:
    """The format guessed from the URL."""
    parts = urlsplit(url)
    host = parts.hostname or ""
    if host.endswith((".logic.azure.com", ".api.powerplatform.com")):
        return "teams"
    if host == "hooks.slack.com" and parts.path.startswith("/services/"):
        return "slack"
    if host == "chat.googleapis.com":
        return "google_chat"
    # With these suffixes Discord accepts other services' formats.
    if host in ("discord.com", "discordapp.com") and not parts.path.endswith(("/slack", "/github")):
        return "discord"
    return "json"


def _lines(message: Message) -> list[str]:
    return [f"[Calamari] {message.subject}", *message.text.splitlines()]


def _paragraph(line: str, is_title: bool) -> Body:
    run: Body = {"type": "TextRun", "text": line or " "}
    if is_title:
        run["weight"] = "Bolder"
    return {"type": "RichTextBlock", "inlines": [run]}


def _as_code(text: str, link: str) -> str:
    """Inside a code block only the closing fence is markup."""
    inside = text.replace("```", "'" * 3)
    return f"```\n{inside}\n```" + (f"\n{link}" if link else "")
