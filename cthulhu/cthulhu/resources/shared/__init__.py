"""Base classes and helpers that several resources share."""
