"""The parts of `long_run`: what comes and goes, the clients, and what is measured meanwhile."""
