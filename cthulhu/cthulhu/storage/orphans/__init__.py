"""Finds the volumes that their platforms no longer list."""
