"""Exponential backoff."""


def backoff(failures: int, first: float, longest: float, factor: int = 2) -> float:
    """Seconds to wait after that many failures in a row (at least one)."""
    return min(first * float(factor) ** min(failures - 1, 64), longest)
