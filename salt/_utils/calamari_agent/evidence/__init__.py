"""What the server saves during an incident (docs/dev/agent.md). Each part is bounded."""
