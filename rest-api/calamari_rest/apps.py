from __future__ import annotations

from django.apps import AppConfig


class RestConfig(AppConfig):
    name = "calamari_rest"
    default_auto_field = "django.db.models.BigAutoField"

    def ready(self) -> None:
        # Models can be imported only now.
        from .auth_cache import connect_signals

        connect_signals()
