"""The agent's commands for paced movements of data."""

UPMAPS = "calamari upmaps"
"""`entries`: PG to its new pairs and those that it must have now. `until`: epoch seconds."""
TOGETHER = "calamari together"
"""`commands` for the monitors, in any order. `osds`: id to the uuid that it must still have."""
