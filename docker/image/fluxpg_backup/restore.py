"""`backup restore`: Patroni calls it to make the data of a new cluster with RESTORE."""
import datetime
import os
import shutil
import time

from . import peers, store
from .errors import Cancelled, Failed
from .plan import LATEST, plan
from .recovery import Recovery
from .settings import DATA, INCOMPLETE, RESTORED, SOURCE, Settings
from .text import utc

NEW = DATA / ".new"  # where a restore works. Patroni removes it when the database is complete, and begins again if it finds it


class Restoring:
    """Tells the others that this node restores.

    If this node is cut off from etcd for 20 s, another one restores, too. The first one that has finished keeps its database.
    """

    def __init__(self, own: Settings) -> None:
        self.own = own
        self.lines = ["no database yet", f"RESTORE={own.restore}: {peers.patroni('name')} restores since {utc(time.time())}"]
        last = peers.last_report(own)
        self.lines += [line for line in (last.lines if last else []) if line.startswith(f"RESTORE={own.restore} failed")]
        self.next = 0.0

    def beat(self) -> None:
        if time.monotonic() >= self.next:
            self.next = time.monotonic() + 10
            peers.tell_all(self.own, self.lines)
            self.check_others()
        if os.getppid() == 1:
            raise Cancelled("Patroni has ended")

    def check_others(self) -> bool:
        """Fails if another node has finished first. False if etcd does not answer.

        Patroni keeps the identifier of the cluster's database in etcd. While a node makes it, the value is empty.
        """
        database = peers.etcdctl("get", "--print-value-only", f"/service/{self.own.app}/initialize")
        if database and database.strip():
            raise Cancelled("another node has restored the database")
        return database is not None


def restore(own: Settings) -> None:
    try:
        _restore(own)
    except (Failed, OSError) as error:
        if not (DATA / "PG_VERSION").exists():
            shutil.rmtree(NEW, ignore_errors=True)
        peers.tell_all(own, ["no database yet", f"RESTORE={own.restore} failed on {peers.patroni('name')}, and is tried again: {error}"])
        raise Failed(f"RESTORE={own.restore} failed: {error}") from None


def _restore(own: Settings) -> None:
    if own.problem:
        raise Failed(own.problem)
    if set(os.listdir(DATA)) - {"lost+found", "pgsql_tmp.set-aside"}:
        raise Failed(f"{DATA} is not empty")
    restoring = Restoring(own)
    restoring.beat()
    inventory = store.read(own, SOURCE)
    way = plan(inventory, datetime.datetime.fromisoformat(own.target).timestamp() if own.target else LATEST)
    NEW.mkdir(0o700)
    outcome = Recovery(own, SOURCE, NEW, restoring.beat).run(inventory, way, own.target)
    end = "; ".join(filter(None, (outcome.end, way.left_out)))
    (NEW / RESTORED).write_text(f"{time.time()}\n{end}")
    (NEW / INCOMPLETE).unlink(missing_ok=True)  # the backup may have that of an earlier restore
    if outcome.missing:
        (NEW / INCOMPLETE).write_text(outcome.missing)
    print(f"RESTORE={own.restore}: restored {way.backup.label} up to {end}" + (outcome.missing and f". INCOMPLETE: {outcome.missing}"))
    while not restoring.check_others():  # this node may be cut off
        restoring.beat()
        time.sleep(1)
    shutil.rmtree(NEW / NEW.name, ignore_errors=True)  # earlier versions of fluxpg copied it into backups
    for name in sorted(os.listdir(NEW), key=lambda name: name != "PG_VERSION"):
        (NEW / name).rename(DATA / name)
