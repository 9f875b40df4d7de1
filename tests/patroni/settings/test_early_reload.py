import subprocess
import sys
import unittest

PROGRAM = """
import os, signal, sys
from patroni import __main__ as patroni

def start(_):
    daemon = patroni.Patroni.__new__(patroni.Patroni)
    daemon.setup_signal_handlers()
    sys.exit(0 if daemon._received_sighup else "the signal was lost")

patroni.check_psycopg = lambda: os.kill(os.getpid(), signal.SIGHUP)
patroni.patroni_main = start
patroni.main()
"""


class EarlyReload(unittest.TestCase):
    def test_signal_waits_for_its_handler(self):
        self.assertEqual(subprocess.run([sys.executable, "-c", PROGRAM]).returncode, 0)
