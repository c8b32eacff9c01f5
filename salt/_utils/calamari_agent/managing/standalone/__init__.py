"""Programs that the agent copies out of Salt's cache, so that daemons start without it.

They import nothing from the agent and run on the host's Python, 3.6 or later. The copies are
compared byte for byte: any edit makes the agent replace them, and re-execute the supervisor.
"""

from pathlib import Path


def source_of(name: str) -> bytes:
    return Path(__file__).with_name(name).read_bytes()
