"""The monthly report (docs/report.md)."""
