"""The parts of the `osd` resource: rows, changes, commands and safety checks."""
