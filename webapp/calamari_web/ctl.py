"""`python -m calamari_web.ctl`, and scripts installed by earlier releases: see `calamari_ctl`."""

from calamari_ctl.main import main

if __name__ == "__main__":
    raise SystemExit(main())
