"""The Django models that cthulhu and the web process share, and the queries on them.

In cthulhu, every function that uses the ORM must run in the database thread, through Store.
"""
