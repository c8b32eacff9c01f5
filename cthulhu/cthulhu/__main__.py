"""`python -m cthulhu`: the service."""

from gevent import monkey

monkey.patch_all()

from cthulhu.service.main import main  # noqa: E402 - nothing may be imported before it is patched

raise SystemExit(main())
