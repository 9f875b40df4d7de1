"""Counts visits in PostgreSQL. It connects to DATABASE_URL, and keeps working through a failover."""
import contextlib
import http.server
import os
import time
import uuid

import psycopg2

PATIENCE = 20  # seconds; after 25 s, Flux's load balancer would send the request again


def count_visit(visit: str) -> int:
    with contextlib.closing(psycopg2.connect(os.environ["DATABASE_URL"])) as connection, connection, connection.cursor() as cursor:
        cursor.execute("SELECT to_regclass('visits')")
        if cursor.fetchall() == [(None,)]:
            cursor.execute("SELECT pg_advisory_xact_lock(1)")  # each host runs a copy of this program
            cursor.execute("CREATE TABLE IF NOT EXISTS visits (id uuid PRIMARY KEY)")
        # A failover may interrupt a commit that was kept. With its id, the repeated visit counts only once.
        cursor.execute("INSERT INTO visits VALUES (%s) ON CONFLICT DO NOTHING", [visit])
        cursor.execute("SELECT count(*) FROM visits")
        return int(cursor.fetchall()[0][0])


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        if self.path != "/":
            return self.send_error(404)
        visit, end = str(uuid.uuid4()), time.monotonic() + PATIENCE
        while time.monotonic() < end:
            try:
                return self.answer(f"You are visitor {count_visit(visit)}.\n")
            except (psycopg2.OperationalError, psycopg2.InterfaceError) as error:
                self.log_error("%s", error)
                time.sleep(1)
        self.send_error(503, "The database does not answer")

    def answer(self, text: str) -> None:
        self.send_response(200)
        self.send_header("Content-Type", "text/plain")
        self.end_headers()
        self.wfile.write(text.encode())


if __name__ == "__main__":
    http.server.ThreadingHTTPServer(("", 8000), Handler).serve_forever()
