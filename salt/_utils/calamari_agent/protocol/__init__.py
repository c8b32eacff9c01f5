"""What the agent and the server share: command names, constants, formats and pure functions.

Nothing here runs a command, opens a file or imports the rest of the agent.
"""
