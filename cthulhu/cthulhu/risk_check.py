"""Turns the risks that a caller has not accepted into one refusal."""

from __future__ import annotations

from collections.abc import Iterable

from calamari_api.risks import IN_USE, Override, Risk
from calamari_client.risks import advised

from .errors import CalamariError, Conflict, InUse


class RiskCheck:
    """Collects the risks of one change, so that its refusal lists all of them at once."""

    def __init__(self, override: Override) -> None:
        self.override = override
        self._remaining: list[tuple[Risk, type[CalamariError], str | None]] = []

    def add(
        self, risk: Risk, error: type[CalamariError] = Conflict, field: str | None = "accept_risks"
    ) -> None:
        """The first risk that is not accepted decides the refusal's `error` and `field`."""
        if not self.override.accepts(risk):
            self._remaining.append((risk, error, field))

    def require_accepted(self, beginning: str = "") -> None:
        if not self._remaining:
            return
        risks = [risk for risk, _, _ in self._remaining]
        _, error, field = self._remaining[0]
        if error is Conflict and risks[0].code == IN_USE:
            error = InUse
        details = ". ".join(risk.detail.removesuffix(".") for risk in risks)
        codes = ", ".join(advised((risk.code, risk.accept) for risk in risks))
        advice = f"To proceed anyway, add to accept_risks: {codes}"
        raise error(f"{beginning}{details}. {advice}", field=field, risks=risks)


def require_accepted(
    override: Override,
    risks: Iterable[Risk],
    error: type[CalamariError] = Conflict,
    field: str | None = "accept_risks",
    beginning: str = "",
) -> None:
    """`RiskCheck` for risks that all have the same `error`."""
    check = RiskCheck(override)
    for risk in risks:
        check.add(risk, error, field)
    check.require_accepted(beginning)
