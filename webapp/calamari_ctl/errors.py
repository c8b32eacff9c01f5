"""Why a command of calamari-ctl ends with 1."""

from calamari_client.errors import CommandError as CommandError

PROGRAM = "calamari-ctl"
"""Its messages begin with this."""
