"""What is secret: in names, text, Ceph's options and command lines (docs/security.md).

The server uses the same rule. `_modules/log_tail.py` loads this file alone, so it imports nothing
of the agent.
"""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from hashlib import sha256
from typing import Any

HIDDEN = "(hidden)"
CEPHX_KEY = re.compile(r"A[Qg][A-D][A-Za-z0-9+/]{11}AA(?:[A-Za-z0-9+/]{22}==|[A-Za-z0-9+/]{43}=)")
"""In base64: the type (1 or 2), a time, a length, and a secret of 16 or 32 bytes."""
IDENTIFIERS = frozenset({"key", "keys", "access_key"})
"""In Ceph's commands and output these fields name something. A cephx key is known by its form."""

_SECRET = re.compile(
    r"pas+w(or)?d|passphrase|secret|token|keyring|credential|webhook(_url|s$)"
    r"|(^|[_./])((api|private)?keys?|pass|dek|psk|totp_seed|snmp_community)$"
)
_ONLY_ABOUT_ONE = re.compile(
    r"_(file|path|size|ttl|id|expiration|enabled|roles|engine|priority|cleartext|introspection_url)$"
    r"|(^|_)(per|max|missing|payload|scrub|insecure|public|gen|gen_access)_(keys?|secret)$"
)
"""Limits, paths and switches, such as `rgw_keystone_token_cache_size`."""
_PATHS = ("keyring", "ssl_private_key", "rgw_crypt_kmip_client_key")
"""These name a file, unless somebody has put its contents there."""

_TAKE_A_SECRET = re.compile(
    r"dashboard (set-|ac-user-)\S*|peer_bootstrap import|cephadm registry-login"
    r"|\S+ set-credentials|(apply|add) iscsi"
)
"""The last two words of commands that take a secret by position. All their arguments are hidden,
because one that is left out by mistake moves the secret."""

_HINT = re.compile(
    "pas|secret|token|key|credential|webhook|dek|psk|totp|snmp|peer_|dashboard|registry-|iscsi",
    re.IGNORECASE,
)
_PRIVATE_KEY = re.compile(r"(?<=PRIVATE KEY-----)[\w\s+/=\\]{8,}")
_NVME_KEY = re.compile(r"(?:DHHC|NVMeTLSkey)-1:\d\d:[\w+/=]+:?")
_URL_PASSWORD = re.compile(r"(://[^\s/:@]{0,200}:)[^\s/@]{1,500}(?=@)")
_ASSIGNMENT = re.compile(r"""(?<![\w./-])([\w./-]+)(\\?["'] ?: ?|: | = |=)""")
_VALUE = re.compile(r""""(?:[^"\\]|\\.)*"|'[^']*'|\S*""")
_WORD = re.compile(r"[\w./-]+")
_SETS_OPTIONS = re.compile("conf|image-meta|^metadata$|injectargs")
_DIGEST = re.compile(r"\(hidden ([0-9a-f]{16})\)")

_PRINT_SECRETS = {
    "ceph": re.compile(
        r"conf|^(auth|authorize|calamari|cephadm|dashboard|insights|log|orch|peer_bootstrap"
        r"|restful|smb|telemetry)$"
    ),
    "rbd": re.compile(r"conf|^(image-meta|peer|--all)$"),
}
_RGW_WITHOUT_SECRETS = ("bi", "bucket", "buckets", "gc", "lc", "quota", "reshard", "sync", "usage")


def names_a_secret(name: str) -> bool:
    plain = re.sub("[- ]", "_", name.lower())
    return bool(_SECRET.search(plain)) and not _ONLY_ABOUT_ONE.search(plain)


def holds_a_secret(text: str) -> bool:
    return "PRIVATE KEY-----" in text or hidden_text(text) != text


def is_secret(name: str, value: str = "") -> bool:
    """For an option, or an entry of metadata."""
    if name in _PATHS and value.startswith(("/", "$", "config://")):
        return False
    return names_a_secret(name) or bool(_DIGEST.fullmatch(value)) or holds_a_secret(value)


def hidden_text(text: str) -> str:
    """A log or a message without keys, passwords in URLs, and values that follow a secret's name."""
    for form in (_PRIVATE_KEY, _NVME_KEY, CEPHX_KEY):
        text = form.sub(HIDDEN, text)
    text = _URL_PASSWORD.sub(rf"\1{HIDDEN}", text)
    return "\n".join(_line(line) if _HINT.search(line) else line for line in text.split("\n"))


def _line(line: str) -> str:
    words = list(_WORD.finditer(line))
    start = _start_of_value([word[0] for word in words], in_text=True)
    if start is not None and start < len(words):
        line = f"{line[: words[start - 1].end()]} {HIDDEN}"
    parts, done = [], 0
    for found in _ASSIGNMENT.finditer(line):
        name, at = found[1], found.end()
        if at <= done or name in IDENTIFIERS or "keyring" in name or not names_a_secret(name):
            continue
        if name in _PATHS and not is_secret(name, line[at : at + 9]):
            continue
        value = _VALUE.match(line, at)
        assert value is not None
        quote = value[0][0] if value[0].startswith(("'", '"')) else ""
        if value[0].strip("\"',[]{}"):
            parts += [line[done:at], quote, HIDDEN, quote]
            done = value.end() if quote or found[2] == "=" else len(line)
    return "".join(parts) + line[done:]


def _start_of_value(words: Sequence[str], in_text: bool = False) -> int | None:
    """Where the secret begins in `config set WHO NAME VALUE` and the like, even with a typo."""
    sets = about_options = False
    for index, word in enumerate(words):
        following = words[index + 1] if index + 1 < len(words) else ""
        if word == "config-key" and following in ("set", "put"):
            return index + (4 if in_text and "key" in words[index + 2 : index + 3] else 3)
        if _TAKE_A_SECRET.fullmatch(f"{word} {following}"):
            return index + 2
        if word.startswith("--"):
            # Some commands take the name as an option: `--name=NAME --value=VALUE`
            is_name = word != "--keyring" if in_text else word.startswith("--name=") and sets
        else:
            is_option = about_options or word.startswith(("rgw_", "mgr/"))
            is_name = is_option and (sets or not in_text) and word not in IDENTIFIERS
        if is_name and names_a_secret(word):
            return index + 1
        about_options = about_options or bool(_SETS_OPTIONS.search(word))
        sets = sets or word in ("set", "setting", "config-set", "injectargs")
    return None


def hidden_words(words: Sequence[str], mask: str = HIDDEN) -> list[str]:
    """A command line without its secrets, word for word."""
    start = _start_of_value(words) or len(words)
    shown: list[str] = []
    hide_next = False
    for index, word in enumerate(words):
        name, equals, value = word.partition("=")
        is_named = bool(_WORD.fullmatch(name)) and names_a_secret(name)
        if (index >= start and word != "--force") or (hide_next and not word.startswith("--")):
            shown.append(mask)
        elif is_named and value:
            shown.append(f"{name}={mask}")
        else:
            shown.append(hidden_text(word))
        hide_next = is_named and word.startswith("--") and not equals
    return shown


def without_typed(message: str, words: Sequence[str]) -> str:
    """A message about a command without the command's secrets, which Ceph's errors repeat."""
    for index, shown in enumerate(hidden_words(words)):
        word = words[index]
        if word and word != shown:
            value = word if shown == HIDDEN else re.split("[= ]", word, maxsplit=1)[-1]
            message = re.sub(rf"(?<!\w){re.escape(value or word)}(?!\w)", HIDDEN, message)
    return hidden_text(message)


def scope_of_output(tool: str, words: Sequence[str]) -> str | None:
    """The scope in which a role needs `update` to see what a command prints; None if the command
    cannot print a secret."""
    if tool == "radosgw-admin":
        if not words or words[0] not in _RGW_WITHOUT_SECRETS:
            return "s3_key"
    elif tool == "ceph" and {"nfs", "rgw"} & {*words} and words[0].startswith(("nfs", "rgw", "-")):
        return "s3_key"  # after an option, any word may be the first of the command
    elif any(_PRINT_SECRETS[tool].search(word) for word in words):
        return "command"
    return None if hidden_words(words) == list(words) else "command"


def hidden_config(values: Mapping[str, Any]) -> dict[str, Any]:
    """Options by name, as a daemon's `config show` has them."""
    return {
        name: HIDDEN if value and is_secret(name, str(value)) else value
        for name, value in values.items()
    }


def hidden_options(reply: Any, name: str = "") -> Any:
    """The reply to `config dump`, `get` or `show`. A secret is replaced by its digest, so that the
    server can still tell whether it has changed."""
    if isinstance(reply, list):
        return [hidden_options(each, name) for each in reply]
    if isinstance(reply, dict):
        name = str(reply.get("name", name))
        return {
            key: hidden_options(inner, name or key)
            if key == "value" or isinstance(inner, (dict, list))
            else inner
            for key, inner in reply.items()
        }
    return f"(hidden {digest_of(str(reply))})" if reply and is_secret(name, str(reply)) else reply


def digest_of(value: str | None) -> str:
    """The same for an option's value and for what `hidden_options` makes of it."""
    found = _DIGEST.fullmatch(value or "")
    return found[1] if found else sha256(repr(value).encode()).hexdigest()[:16]
