"""On PYTHONPATH while requirements/as-is.txt is built: their setup.py calls what Python 3.12 dropped."""

from configparser import RawConfigParser

RawConfigParser.readfp = RawConfigParser.read_file
