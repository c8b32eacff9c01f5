"""On PYTHONPATH for requirements/as-is.txt, whose setup.py calls what Python 3.12 removed."""

from configparser import RawConfigParser

RawConfigParser.readfp = RawConfigParser.read_file
