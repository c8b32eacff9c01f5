"""The declarations of the API: rows, inputs and operations (docs/dev/adding-a-resource.md).

The web process and cthulhu both import this package, and it imports neither.
"""
