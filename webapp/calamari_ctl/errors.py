"""Why a command of calamari-ctl ends with 1."""


class CommandError(Exception):
    """The command cannot be carried out; the message says why."""
