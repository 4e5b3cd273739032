import os

import pytest
import pytest_lsp
from editor import PROGRAM, Editor
from lsprotocol import types


@pytest.fixture
def programs(tmp_path):
    """A directory in front of the server's PATH."""
    (tmp_path / "bin").mkdir()
    return tmp_path / "bin"


@pytest.fixture
async def unstarted(tmp_path, programs):
    client = pytest_lsp.make_test_lsp_client()
    client.registrations = []

    @client.feature(types.CLIENT_REGISTER_CAPABILITY)
    def register(parameters):
        client.registrations += parameters.registrations

    await client.start_io(PROGRAM, "lsp", "--stdio", env=os.environ | {"PATH": f"{programs}:{os.environ['PATH']}"})
    # Every URI of every test needs percent signs.
    root = tmp_path.resolve() / "our prójèct #1"
    root.mkdir()
    yield Editor(client, root)
    await client.shutdown_session()
    await client.stop()
    assert client.error is None and client.messages == []


@pytest.fixture
async def editor(unstarted):
    await unstarted.start()
    return unstarted
