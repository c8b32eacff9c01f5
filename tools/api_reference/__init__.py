"""Generates docs/reference, one page per resource, from the OpenAPI schema and a live run.

`make docs` writes it. The generator starts nothing: tests/docs/test_reference.py passes it a client
of the running stack, and fails if the committed pages differ.
"""

from __future__ import annotations
