"""Makes the bundled Python independent of its place, and of the machine's distribution."""

import os
import sys

ROOT = os.path.realpath(sys.prefix)
CERTIFICATE_STORES = (
    "/etc/ssl/certs/ca-certificates.crt",  # Debian, Ubuntu, Alpine and Arch
    "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",  # RHEL and Fedora
    "/etc/ssl/ca-bundle.pem",  # SUSE
    f"{ROOT}/lib/python3/dist-packages/certifi/cacert.pem",
)


def find_library(name: str) -> str | None:
    """Find a bundled library. Python's own function asks the machine's ldconfig and gcc."""
    files = os.listdir(f"{ROOT}/lib/native")
    return next((file for file in files if file.startswith(f"lib{name}.so")), None)


sys.prefix = sys.base_prefix = ROOT
# The program in libexec/ runs only through this script
sys.executable = f"{ROOT}/bin/python3"
# The machine's settings are those of another OpenSSL, and can name modules that ours lacks
os.environ.setdefault("OPENSSL_CONF", os.devnull)
os.environ["FONTCONFIG_FILE"] = f"{ROOT}/lib/fonts/fonts.conf"
for store in filter(os.path.exists, CERTIFICATE_STORES):
    os.environ.setdefault("SSL_CERT_FILE", store)

# Salt and cairocffi need it. The agent's short programs are isolated, and save this import.
if not sys.flags.isolated:
    import ctypes.util

    ctypes.util.find_library = find_library
