"""Views that have no backend in cthulhu: users, roles, tokens, info, stream, schema."""
