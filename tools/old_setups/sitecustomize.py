"""On PYTHONPATH for requirements/as-is.txt, whose setup.py files expect older systems."""

from configparser import RawConfigParser
from contextlib import suppress

# Python 3.12 has removed it
RawConfigParser.readfp = RawConfigParser.read_file

# diamond-next needs a number, which Debian's testing lacks. In a virtual environment it does not use it.
with suppress(ImportError):
    import distro

    if not distro.version()[:1].isdigit():
        distro.version = lambda: "0"
