"""Plugins: host checks that an operator adds."""
