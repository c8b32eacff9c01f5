"""Programs that the agent copies out of Salt's cache, so that daemons start without it.

They import nothing of the agent, and the host's own Python runs them: 3.6 is enough.
"""

from pathlib import Path


def source_of(name: str) -> bytes:
    return Path(__file__).with_name(name).read_bytes()
