"""Exponential backoff for everything that runs on hosts."""


def next_delay(delay: float, longest: float, shortest: float = 0.0) -> float:
    """Twice the last delay, within the limits."""
    return min(max(delay * 2, shortest), longest)
