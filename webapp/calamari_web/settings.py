"""Django settings. What an operator may change is in calamari.conf, not here."""

from __future__ import annotations

import logging
import os
import re
import secrets
from pathlib import Path
from urllib.parse import urlsplit

from cthulhu import __version__
from cthulhu.persistence.database import database_settings

from .configuration import load_config, read_secret_key
from .graphite.options import engine_settings

CONFIG = load_config()

CALAMARI_RPC_SOCKET = CONFIG.rpc_socket
CALAMARI_RESOURCE_PATH = CONFIG.resource_path
# The environment can select a build of the browser UI other than the one in this tree.
CALAMARI_UI = Path(
    os.environ.get("CALAMARI_UI") or Path(__file__).resolve().parents[1] / "ui" / "dist"
)
CALAMARI_AUTH_STAMP = CONFIG.state_dir / "auth-changed"
CALAMARI_SIGN_ON = CONFIG.sign_on
CALAMARI_MAX_BODY = 1024 * 1024
CALAMARI_WHISPER_PATH = CONFIG.whisper_path
CALAMARI_METRICS_INTERVAL = CONFIG.metrics_interval
# calamari_rest reaches graphite-web through this module; it imports nothing from here.
CALAMARI_METRICS_EVALUATE = "calamari_web.graphite.evaluate"
CALAMARI_GRAPHITE = engine_settings(CONFIG)

# Without a key file only commands that sign nothing work; wsgi.py refuses to start.
SECRET_KEY = read_secret_key(CONFIG.secret_key_path) or secrets.token_urlsafe(50)
DEBUG = False
ALLOWED_HOSTS = list(CONFIG.allowed_hosts)
_PUBLIC = urlsplit(CONFIG.public_url)
if _PUBLIC.netloc:
    ALLOWED_HOSTS.append(_PUBLIC.netloc.removesuffix(f":{_PUBLIC.port}"))
# Set even when it is empty, or gunicorn would take a prefix from a header of any local caller.
FORCE_SCRIPT_NAME = _PUBLIC.path

INSTALLED_APPS = [
    "django.contrib.contenttypes",
    "django.contrib.auth",
    "django.contrib.sessions",
    "django.contrib.staticfiles",
    "axes",
    "rest_framework",
    "drf_spectacular",
    "cthulhu.persistence.apps.PersistenceConfig",
    "calamari_rest",
    "calamari_web",
]

MIDDLEWARE = [
    "calamari_web.middleware.count_requests",
    "calamari_web.middleware.security_headers",
    "calamari_web.proxy.public_address",
    "whitenoise.middleware.WhiteNoiseMiddleware",
    "calamari_web.middleware.compression",
    "calamari_web.standby.only_when_active",
    "django.contrib.sessions.middleware.SessionMiddleware",
    "django.middleware.csrf.CsrfViewMiddleware",
    "django.contrib.auth.middleware.AuthenticationMiddleware",
    # The three above are lazy: nothing is read before the audit trail and the limits have run.
    "calamari_rest.audit.audit_trail",
    "calamari_web.middleware.limits",
    "calamari_rest.slashes.encoded_slashes",
]

ROOT_URLCONF = "calamari_web.urls"
WSGI_APPLICATION = "calamari_web.wsgi.application"
APPEND_SLASH = False
TEMPLATES = [
    {
        "BACKEND": "django.template.backends.django.DjangoTemplates",
        "APP_DIRS": True,
        "OPTIONS": {"context_processors": ["django.template.context_processors.request"]},
    }
]

DATABASES = {"default": database_settings(CONFIG.database_url)}
DEFAULT_AUTO_FIELD = "django.db.models.BigAutoField"
USE_TZ = True
TIME_ZONE = "UTC"
USE_I18N = False

SESSION_ENGINE = "calamari_rest.sessions"
SESSION_COOKIE_NAME = "calamari_sessionid"
SESSION_COOKIE_AGE = 14 * 24 * 3600
SESSION_COOKIE_PATH = CSRF_COOKIE_PATH = FORCE_SCRIPT_NAME or "/"
CSRF_COOKIE_NAME = "XSRF-TOKEN"
CSRF_HEADER_NAME = "HTTP_X_XSRF_TOKEN"
CSRF_FAILURE_VIEW = "calamari_rest.problems.csrf_failure"
# nginx in front of us terminates TLS; gunicorn passes the header only from loopback.
SECURE_PROXY_SSL_HEADER = ("HTTP_X_FORWARDED_PROTO", "https")

AUTHENTICATION_BACKENDS = [
    "axes.backends.AxesStandaloneBackend",
    "calamari_rest.authentication.UserBackend",
    "calamari_rest.sso.passwords.DirectoryBackend",
]
PASSWORD_HASHERS = [
    "django.contrib.auth.hashers.Argon2PasswordHasher",
    "django.contrib.auth.hashers.PBKDF2PasswordHasher",
]
AUTH_PASSWORD_VALIDATORS = [
    {"NAME": f"django.contrib.auth.password_validation.{name}"}
    for name in (
        "UserAttributeSimilarityValidator",
        "MinimumLengthValidator",
        "CommonPasswordValidator",
        "NumericPasswordValidator",
    )
]
AXES_FAILURE_LIMIT = 10
AXES_COOLOFF_TIME = 0.25  # hours
AXES_LOCKOUT_PARAMETERS = [["username", "ip_address"]]
AXES_RESET_ON_SUCCESS = True
AXES_CLIENT_IP_CALLABLE = "calamari_rest.remote.remote_address"
AXES_VERBOSE = False
# Failures are kept for the lockout; who logged in when is in the audit trail.
AXES_DISABLE_ACCESS_LOG = True
# The login view handles lockouts itself, so axes' middleware is not needed.
SILENCED_SYSTEM_CHECKS = ["axes.W002"]

STATIC_URL = f"{FORCE_SCRIPT_NAME}/static/"
# Only a distributor collects static files; without that they are served from the packages.
STATIC_ROOT = str(CONFIG.static_root) if CONFIG.static_root.is_dir() else None
WHITENOISE_USE_FINDERS = True
WHITENOISE_ROOT = str(CALAMARI_UI) if CALAMARI_UI.is_dir() else None
_HASHED = re.compile(r"^/assets/.+[-.][A-Za-z0-9_-]{8,}\.[a-z0-9]+$")


def WHITENOISE_IMMUTABLE_FILE_TEST(path: str, url: str) -> bool:
    """Files whose name holds a digest of their content never change."""
    return bool(_HASHED.match(url))


REST_FRAMEWORK = {
    "DEFAULT_AUTHENTICATION_CLASSES": ["calamari_rest.authentication.CalamariAuthentication"],
    "DEFAULT_PERMISSION_CLASSES": ["calamari_rest.permissions.HasRole"],
    "DEFAULT_RENDERER_CLASSES": [
        "calamari_rest.parsers.CalamariJSONRenderer",
        "rest_framework.renderers.BrowsableAPIRenderer",
    ],
    "DEFAULT_PARSER_CLASSES": [
        "calamari_rest.parsers.StrictJSONParser",
        "rest_framework.parsers.FormParser",
    ],
    "DEFAULT_SCHEMA_CLASS": "drf_spectacular.openapi.AutoSchema",
    "EXCEPTION_HANDLER": "calamari_rest.problems.exception_handler",
    "UNAUTHENTICATED_USER": "django.contrib.auth.models.AnonymousUser",
}

SPECTACULAR_SETTINGS = {
    "TITLE": "Calamari",
    "DESCRIPTION": "Management and monitoring of Ceph clusters.",
    "VERSION": __version__,
    "SERVERS": [{"url": FORCE_SCRIPT_NAME}] if FORCE_SCRIPT_NAME else [],
    "SCHEMA_PATH_PREFIX": r"/api/v2",
    "COMPONENT_SPLIT_REQUEST": True,
    "SERVE_INCLUDE_SCHEMA": False,
    "PREPROCESSING_HOOKS": [
        "calamari_rest.openapi.drop_suffixed",
        "calamari_rest.openapi.add_commands",
    ],
    "POSTPROCESSING_HOOKS": [
        "drf_spectacular.hooks.postprocess_schema_enums",
        "calamari_rest.openapi.add_problems",
    ],
    "ENUM_NAME_OVERRIDES": {
        "VerdictStateEnum": ["ok", "unknown", "warning", "error"],
        "AgentStateEnum": ["ok", "error", "late", "unmanaged", "unknown"],
        "KeyAgentStateEnum": ["ok", "error", "late", "unknown", "silent", "not_accepted"],
        "HealthEnum": ["HEALTH_OK", "HEALTH_WARN", "HEALTH_ERR"],
        "RequestStateEnum": ["submitted", "complete"],
        "KeyStatusEnum": ["pre", "accepted", "rejected", "denied"],
        "KeyTargetEnum": ["accepted", "rejected"],
        "ScopeEnum": ["cluster", "host", "bucket", "class", "osd"],
        "KindEnum": ["osd", "pg", "pool", "mon", "mgr", "mds", "rgw", "host", "fs", "flag"],
        "MovementKindEnum": ["balance", "change", "take_over"],
        "ProfileEnum": ["read_only", "manage", "storage"],
        "TargetKindEnum": ["email", "webhook", "alertmanager", "pagerduty", "apprise", "heartbeat"],
        "SeverityEnum": ["CRITICAL", "ERROR", "WARNING", "RECOVERY", "INFO"],
        "LeastSeverityEnum": ["CRITICAL", "ERROR", "WARNING", "INFO"],
        "FindingSeverityEnum": ["ERROR", "WARNING", "INFO"],
        "TypeEnum": ["replicated", "erasure"],
        "ModeEnum": ["writeback", "readproxy", "proxy", "readonly", "none"],
        "RetentionModeEnum": ["governance", "compliance"],
        "DiskTypeEnum": ["hdd", "ssd", "unknown"],
        "PhaseEnum": [
            "new",
            "submitted",
            "verifying",
            "unknown",
            "complete",
            "failed",
            "cancelled",
        ],
        "AlertScopeEnum": [
            "cluster",
            "pool",
            "osd",
            "host",
            "subvolume",
            "bucket",
            "s3_user",
            "wait",
            "rbd_image",
            "finding",
            "recovery_plan",
        ],
        "ScheduleUnitEnum": ["hours", "days", "weeks", "months", "years"],
        "QuotaKindEnum": ["bucket", "pool", "s3_user", "subvolume"],
        "LoadSourceEnum": ["rbd_image", "fs_client", "s3_user", "rados_client"],
        "GraphKindEnum": ["line", "stacked"],
        "MeasureScopeEnum": ["cluster", "pool", "osd", "host"],
        "GraphScopeEnum": ["cluster", "pool", "osd", "host", "mon", "mds", "calamari"],
        "MetricsStateEnum": ["ok", "late", "no_data"],
        "ForecastStateEnum": ["ok", "too_little_history", "no_data"],
    },
}


def _should_log(record: logging.LogRecord) -> bool:
    # A 503 is routine: every call gets one while cthulhu starts.
    return getattr(record, "status_code", None) != 503


LOGGING = {
    "version": 1,
    "disable_existing_loggers": False,
    "filters": {"should_log": {"()": "django.utils.log.CallbackFilter", "callback": _should_log}},
    "formatters": {"line": {"format": "%(asctime)s %(levelname)s %(name)s: %(message)s"}},
    "handlers": {"stderr": {"class": "logging.StreamHandler", "formatter": "line"}},
    "root": {"handlers": ["stderr"], "level": CONFIG.log_level},
    "loggers": {
        # 4xx are ordinary answers, and their URLs would only fill the log.
        "django.request": {"level": "ERROR", "filters": ["should_log"]},
        "django.db.backends": {"level": "INFO"},
        "axes": {"level": "WARNING"},
        # At DEBUG it logs the secrets of a login.
        "authlib": {"level": "WARNING"},
        # It warns of each spare connection to cthulhu that it closes after a burst of calls.
        "urllib3.connectionpool": {"level": "ERROR"},
    },
}
