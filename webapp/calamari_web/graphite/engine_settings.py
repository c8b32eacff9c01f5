"""graphite-web's local settings (GRAPHITE_SETTINGS_MODULE) in an engine.

`graphite.settings` imports every name of this module. An engine uses no database, sessions or
templates, and no files except the whisper files.
"""

from __future__ import annotations

import os
import secrets

import msgspec

from calamari_web.graphite.wire import SETTINGS_VARIABLE, EngineSettings

ENGINE = msgspec.json.decode(os.environ[SETTINGS_VARIABLE], type=EngineSettings)

_NOWHERE = "/nonexistent"

# Says that Django's own settings are here, too.
GRAPHITE_WEB_APP_SETTINGS_LOADED = True
SECRET_KEY = secrets.token_urlsafe(50)
INSTALLED_APPS = (
    # Those whose models are imported with the functions; they have no tables here.
    "django.contrib.contenttypes",
    "django.contrib.auth",
    "graphite.account",
    "graphite.events",
    "graphite.tags",
    "tagging",
)
MIDDLEWARE = ()
AUTHENTICATION_BACKENDS: list[str] = []
DATABASES: dict[str, object] = {}
DEFAULT_AUTO_FIELD = "django.db.models.AutoField"
# Caches only the find results of remote stores.
CACHES = {"default": {"BACKEND": "django.core.cache.backends.locmem.LocMemCache"}}
TIME_ZONE = "UTC"
USE_TZ = True
ALLOWED_HOSTS: list[str] = []

STORAGE_DIR = CONF_DIR = LOG_DIR = CERES_DIR = RRD_DIR = _NOWHERE
WHISPER_DIR = os.path.join(ENGINE.whisper_path, "")
STANDARD_DIRS = [WHISPER_DIR]
STORAGE_FINDERS = (
    *(["graphite.finders.remote.RemoteFinder"] if ENGINE.cluster_servers else []),
    "calamari_web.graphite.store.CalamariFinder",
)
CLUSTER_SERVERS = list(ENGINE.cluster_servers)
# Our finder queries carbon-cache itself (cthulhu.metrics.carbon_cache).
CARBONLINK_HOSTS: list[str] = []
USE_WORKER_POOL = bool(ENGINE.cluster_servers)
TAGDB = "graphite.tags.base.DummyTagDB"
FUNCTION_PLUGINS: list[str] = []
# An exception goes to stderr, which is the web process's log; the rest nowhere.
LOG_FILE_INFO = LOG_FILE_EXCEPTION = LOG_FILE_CACHE = LOG_FILE_RENDERING = "-"
LOG_INFO_PERFORMANCE = LOG_CACHE_PERFORMANCE = LOG_RENDERING_PERFORMANCE = False
