"""Asks the providers, in the background, whether accounts are still open.

No API call waits for this: it only reads `trusted_until`. Every web worker of every server runs
the loop, and the one that moves an account's `next_check` forward is the one that asks.
"""

from __future__ import annotations

import logging
import threading
import time
from collections.abc import Callable
from datetime import datetime, timedelta
from typing import Final

from django.conf import settings
from django.db import connections, transaction
from django.db.models import Q, QuerySet
from django.utils import timezone

from calamari_rest import auth_cache
from calamari_rest.models import ApiToken, ExternalAccount

from .external_accounts import close, follow, suspend
from .identity import Identity, Unavailable
from .options import LDAP, LdapOptions, OidcOptions, Options, configured

logger = logging.getLogger(__name__)

PAUSE: Final = 5.0
RETRY: Final = 30.0
CLAIM_TIMEOUTS: Final = 12
"""An account stays claimed for this many `timeout_seconds`: longer than a refresh can take."""


def start(is_active: Callable[[], bool]) -> None:
    """A thread for each provider, so that one that hangs does not delay the other.

    `is_active` is false on a standby server, which must not write.
    """
    for source in configured():
        threading.Thread(target=_repeat, args=(source, is_active), daemon=True).start()


def _repeat(source: str, is_active: Callable[[], bool]) -> None:
    last, reported = timezone.now(), ""
    while True:
        pause = PAUSE
        try:
            now = timezone.now()
            if ExternalAccount.objects.filter(trusted_until__range=(last, now)).exists():
                auth_cache.changed()  # ends their open streams
            last = now
            options = LdapOptions() if source == LDAP else OidcOptions()
            pause = min(PAUSE, options.recheck / 2)
            if is_active():
                recheck_due(source, options)
        except Exception as error:  # the loop must outlive any outage of database or provider
            if str(error) != reported:
                trace = not isinstance(error, Unavailable)
                logger.error("Accounts of [%s] are not checked: %s", source, error, exc_info=trace)
            reported = str(error)
        connections.close_all()
        time.sleep(pause)


def recheck_due(source: str, options: Options) -> None:
    began = timezone.now()
    for account in _due(source, options, began):
        if _claim(account, options):
            _recheck(account, options)
        if timezone.now() > began + timedelta(seconds=PAUSE):
            return


def _due(source: str, options: Options, now: datetime) -> list[ExternalAccount]:
    """Those that can have a session or a token, longest overdue first."""
    tokens = ApiToken.objects.filter(Q(expiry=None) | Q(expiry__gt=now))
    oldest_session = now - timedelta(seconds=settings.SESSION_COOKIE_AGE)
    in_use = Q(user__last_login__gt=oldest_session) | Q(user__in=tokens.values("user"))
    # One issuer's refresh token never goes to another.
    issuer = options.issuer if isinstance(options, OidcOptions) else ""
    due = ExternalAccount.objects.filter(in_use, source=source, issuer=issuer, next_check__lte=now)
    return list(due.select_related("user").order_by("next_check"))


def _unchanged(account: ExternalAccount) -> QuerySet[ExternalAccount]:
    """Empty after a login in the meantime, whose answer is the newer one."""
    return ExternalAccount.objects.filter(pk=account.pk, answered=account.answered)


def _claim(account: ExternalAccount, options: Options) -> bool:
    until = timezone.now() + timedelta(seconds=CLAIM_TIMEOUTS * options.timeout)
    return bool(_unchanged(account).filter(next_check=account.next_check).update(next_check=until))


def _recheck(account: ExternalAccount, options: Options) -> None:
    try:
        identity = _ask(account, options)
    except Unavailable as error:
        logger.warning("The account of %s is not confirmed: %s", account.user.username, error)
        pause = timedelta(seconds=min(RETRY, options.recheck))
        _unchanged(account).update(next_check=timezone.now() + pause)
        return
    with transaction.atomic():
        current = _unchanged(account).select_for_update().first()
        if current is None:
            return
        if identity is not None:
            follow(current, identity, options)
        elif account.refresh_unanswered:
            # The provider may have replaced the token in the reply that was lost.
            suspend(current, "The refresh token is refused after an outage: a login is needed")
        else:
            close(current, "The provider has closed the account or ended its session")


def _ask(account: ExternalAccount, options: Options) -> Identity | None:
    if isinstance(options, LdapOptions):
        from .directory import ask

        return ask(options, lambda directory: directory.by_subject(account.subject))
    from .oidc import Provider

    assert isinstance(options, OidcOptions)
    provider = Provider(options)
    if not _unchanged(account).update(refresh_unanswered=True):
        return None

    def keep(credential: str) -> None:
        _unchanged(account).update(credential=credential, refresh_unanswered=False)

    return provider.refresh(account.credential, keep)
