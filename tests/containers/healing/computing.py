"""Sessions that do nothing but compute, on a server with a quota of processor time."""
import contextlib

from clients import Session
from waiting import run

ENDLESS = "DO $$ DECLARE n bigint := 0; BEGIN LOOP n := n + 1; END LOOP; END $$"


def limit_cores(container, cores):
    run("docker", "update", f"--cpus={cores}", container)


@contextlib.contextmanager
def computing(sessions, **login):
    """All log in first, and then compute until the block ends. The server notices within a second that they have left."""
    with contextlib.ExitStack() as at_end:
        options = "-c client_connection_check_interval=1s"
        opened = [at_end.enter_context(Session(timeout=120, options=options, **login)) for _ in range(sessions)]
        cursors = [session.connection.cursor() for session in opened]
        for cursor in cursors:
            cursor.execute(ENDLESS)
        yield opened


def all_still_compute(sessions):
    """Raises an error if the server has ended one."""
    for session in sessions:
        session.connection.poll()
    return all(session.connection.isexecuting() for session in sessions)
