import pytest

from calamari_demo import ports


@pytest.fixture
def port():
    """The first of three free ones."""
    band = ports.claim_band(3)
    yield band.start
    band.release()
