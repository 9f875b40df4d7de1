"""`backup take-over` watches the repository's claim at the same time as the node's own service."""
import pytest

from fluxpg.backup import commands
from fluxpg.backup.claim import Claim, Role, Watch
from fluxpg.backup.errors import Failed


@pytest.fixture
def take_over(monkeypatch):
    """Runs the command while this cluster writes the claim during its look."""
    def run(cluster):
        def look(_):
            claims.append(Claim(cluster))
            return Watch(seen=True)

        claims = [Claim("former")]
        monkeypatch.setattr(commands.writer, "look", look)
        monkeypatch.setattr(commands.writer, "read_claim", lambda: claims[-1])
        commands.take_over(None)

    monkeypatch.setattr(commands, "_require_primary", lambda _: None)
    monkeypatch.setattr(commands, "activate", lambda _: None)
    monkeypatch.setattr(commands.ownership, "require_own_timelines", lambda _: None)
    monkeypatch.setattr(commands.ownership, "WHILE_WAITING", 0)
    monkeypatch.setattr(commands.writer, "is_owner", lambda claim: claim.cluster == "own")
    monkeypatch.setattr(commands.writer, "role", lambda: Role.WRITES)
    monkeypatch.setattr(commands.writer, "require", lambda: None)
    return run


def test_claim_of_the_own_service_is_no_other_cluster(take_over, capsys):
    take_over("own")
    assert "This cluster writes to the repository." in capsys.readouterr().out


def test_claim_of_another_cluster_is_refused(take_over):
    with pytest.raises(Failed, match="another cluster still writes"):
        take_over("other")
