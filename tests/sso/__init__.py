"""Single sign-on against a real slapd and a real OpenID Connect provider."""
