"""The WSGI application. Refuses to start half configured."""

from __future__ import annotations

import gc
import os
import sys

os.environ.setdefault("DJANGO_SETTINGS_MODULE", "calamari_web.settings")

from django.conf import settings
from django.core.wsgi import get_wsgi_application
from django.urls import get_resolver

from calamari_client.logins import prefix_of
from cthulhu.base.imports import import_without
from cthulhu.rpc.discovery import DiscoveryError, require_pairs

from .configuration import read_secret_key

if read_secret_key(settings.CONFIG.secret_key_path) is None:
    sys.exit(f"There is no {settings.CONFIG.secret_key_path}: run `calamari-ctl initialize` first")
if own := settings.FORCE_SCRIPT_NAME.removeprefix(prefix_of(settings.FORCE_SCRIPT_NAME)):
    sys.exit(f"[calamari_web] public_url must not end in {own}, which is a path of Calamari's own")
# DRF and Django import these only because they are installed, which costs each worker 14 MB
_unused = ["jinja2", "markdown", "pygments", "requests", *["psycopg"] * settings.CONFIG.has_sqlite]
import_without("rest_framework.compat", _unused)
import_without("django.test.utils", _unused)
try:
    require_pairs(settings.CALAMARI_RESOURCE_PATH)
    application = get_wsgi_application()
    # Import the URL patterns now: an error in them should stop the start, not the first request.
    _ = get_resolver().url_patterns
except DiscoveryError as error:
    sys.exit(f"Resources: {error}")
# What the start has created stays. A full collection would scan it all, and hold up every call
gc.collect()
gc.freeze()
