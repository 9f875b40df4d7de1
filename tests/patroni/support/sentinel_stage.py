"""For tests of the threads that run beside Patroni's loop."""
import time
from unittest import mock


def start_threads(node):
    with mock.patch("patroni.daemon.AbstractPatroniDaemon.run"), mock.patch.object(node.patroni.api, "start"):
        node.patroni.run()


def comes_true(condition):
    end = time.monotonic() + 60
    while not condition() and time.monotonic() < end:
        time.sleep(0.1)
    return bool(condition())
