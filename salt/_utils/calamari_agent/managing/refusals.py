"""The path under which daemon types of earlier releases import these functions."""

from ..protocol.problems import invalid, refusal

__all__ = ["invalid", "refusal"]
