"""Encrypts the secrets that the database has to keep, with `secret.key` (docs/security.md).

Each value is encrypted alone, so that a lost key costs the secrets and not the rest of a row.
"""

from __future__ import annotations

import base64
import hmac
import json
from hashlib import sha256
from typing import TYPE_CHECKING, Any

from django.conf import settings
from django.db import models

from ..base.redaction import ENCRYPTED, with_secrets_replaced

if TYPE_CHECKING:
    from cryptography.fernet import Fernet


def encrypted(value: Any) -> Any:
    """Unchanged before `calamari-ctl initialize` has made the key; the API does not start then."""
    cipher = _cipher()
    if cipher is None or str(value).startswith(ENCRYPTED):
        return value
    return ENCRYPTED + cipher.encrypt(json.dumps(value).encode()).decode()


def decrypted(value: Any) -> Any:
    """What another key has encrypted stays as it is, and is never sent anywhere."""
    if isinstance(value, dict):
        return {key: decrypted(inner) for key, inner in value.items()}
    if isinstance(value, list):
        return [decrypted(inner) for inner in value]
    if not (isinstance(value, str) and value.startswith(ENCRYPTED) and (cipher := _cipher())):
        return value
    from cryptography.fernet import InvalidToken

    try:
        return json.loads(cipher.decrypt(value.removeprefix(ENCRYPTED).encode()))
    except InvalidToken:
        return value


def keyed_digest(text: str) -> str:
    """Changes with a secret, but nobody without `secret.key` can test a guess against it."""
    return hmac.new(f"digests {_key()}".encode(), text.encode(), sha256).hexdigest()


def _key() -> str | None:
    try:
        return str(settings.CONFIG.secret_key_path.read_text().strip())
    except FileNotFoundError:
        return None


def _cipher() -> Fernet | None:
    from cryptography.fernet import Fernet

    if (key := _key()) is None:
        return None
    return Fernet(base64.urlsafe_b64encode(sha256(f"stored secrets {key}".encode()).digest()))


class JsonWithSecrets(models.JSONField):
    def deconstruct(self) -> Any:
        """Migrations see the column as it is stored."""
        name, _, arguments, keywords = super().deconstruct()
        return name, "django.db.models.JSONField", arguments, keywords

    def get_db_prep_save(self, value: Any, connection: Any) -> Any:
        return super().get_db_prep_save(with_secrets_replaced(value, encrypted), connection)

    def from_db_value(self, value: Any, expression: Any, connection: Any) -> Any:
        loaded = super().from_db_value(value, expression, connection)
        return decrypted(loaded) if ENCRYPTED in str(value) else loaded


class JsonTextWithSecrets(models.TextField):
    def deconstruct(self) -> Any:
        name, _, arguments, keywords = super().deconstruct()
        return name, "django.db.models.TextField", arguments, keywords

    def get_db_prep_save(self, value: Any, connection: Any) -> Any:
        document = json.loads(value or "null")
        safe = with_secrets_replaced(document, encrypted)
        return super().get_db_prep_save(value if safe == document else json.dumps(safe), connection)

    def from_db_value(self, value: str, expression: Any, connection: Any) -> str:
        return json.dumps(decrypted(json.loads(value))) if ENCRYPTED in value else value
