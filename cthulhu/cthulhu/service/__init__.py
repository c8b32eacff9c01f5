"""The cthulhu process: its start, its own metrics and its watchdog."""
