"""The OSD map and the configuration as they were (docs/history.md)."""
