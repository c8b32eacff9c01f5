"""Generates the client's table of operations, and the reference of both command lines."""
