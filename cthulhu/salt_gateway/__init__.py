"""salt-gateway: the only process of Calamari that imports Salt (docs/dev/wire.md).

Plain asyncio, never monkey-patched. It publishes jobs, forwards events, reads the job cache and
handles minion keys for the processes that connect to its unix socket.
"""
