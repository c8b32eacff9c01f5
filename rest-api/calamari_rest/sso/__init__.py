"""Single sign-on (docs/single-sign-on.md).

`directory` and `oidc` import large or optional libraries, so they are imported on first use.
"""
