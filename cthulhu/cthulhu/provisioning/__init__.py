"""Installs and updates the agent and Diamond on the hosts."""
