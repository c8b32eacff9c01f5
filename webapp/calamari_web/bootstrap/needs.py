"""The dependencies of Salt that a minion imports. It gets the versions that this server runs."""

MINION_PACKAGES = (
    "Jinja2",
    "MarkupSafe",
    "PyYAML",
    "certifi",
    "cffi",
    "charset-normalizer",
    "cryptography",
    "distro",
    "idna",
    "looseversion",
    "msgpack",
    "packaging",
    "psutil",
    "pyOpenSSL",  # the distribution's would be seen, and break with this cryptography
    "pycparser",
    "pyzmq",
    "requests",
    "tornado",
    "typing_extensions",
    "urllib3",
)
