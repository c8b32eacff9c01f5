"""The guides of the manual, each followed on real daemons."""
