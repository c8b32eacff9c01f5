"""Load across the kinds of storage."""
