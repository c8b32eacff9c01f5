"""The options that all modules have."""


class ModuleDocFragment:
    DOCUMENTATION = """
options:
  url:
    description: The server. By default C(CALAMARI_URL), or that of C(calamari login).
    type: str
  token:
    description: An API token. By default C(CALAMARI_TOKEN), or that of C(calamari login).
    type: str
  ca_file:
    description: Certificates to trust in place of the system's.
    type: path
requirements: [calamari_client]
"""
