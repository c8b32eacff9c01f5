"""Django settings for cthulhu, which uses only the ORM."""

from __future__ import annotations

from cthulhu.config import Config

from .database import database_settings

CONFIG = Config.load()

INSTALLED_APPS = ["cthulhu.persistence.apps.PersistenceConfig"]
DATABASES = {"default": database_settings(CONFIG.database_url, keep_connection=True)}
USE_TZ = True
TIME_ZONE = "UTC"
