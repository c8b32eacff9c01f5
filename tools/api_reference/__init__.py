"""Generates docs/reference, one page per resource, from the OpenAPI schema and a live run.

`make generate` writes the pages, and keeps their examples. `make docs` also takes new examples: it
runs tests/docs/test_reference.py, which passes the generator a client of the running stack.
"""

from __future__ import annotations
