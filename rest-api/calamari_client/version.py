__version__ = "2.2.0.dev1"
