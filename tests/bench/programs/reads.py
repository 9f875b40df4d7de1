"""Times reads with Python's drivers. drivers.py describes the arguments and the output."""
import asyncio
import contextlib
import functools
import sys
import time

import asyncpg
import psycopg
import psycopg2.pool
import psycopg_pool
import sqlalchemy
import sqlalchemy.orm

CASE, READS = sys.argv[1], int(sys.argv[2])
QUERY = f"SELECT name FROM {CASE} WHERE id = "
KEYS = range(1, READS + 1)


def record(key, began, name):
    elapsed = time.perf_counter() - began
    assert name == f"item {key}", f"row {key} has the name {name!r}"
    print(1000 * elapsed)


def time_reads(read):
    for key in KEYS:
        began = time.perf_counter()
        record(key, began, read(key))


def fetch(connection, key):
    with connection.cursor() as cursor:
        cursor.execute(QUERY + "%s", [key])
        return cursor.fetchone()[0]


def with_connection(driver):
    def read(key):
        name = fetch(connection, key)
        connection.commit()
        return name

    with contextlib.closing(driver.connect("")) as connection:
        time_reads(read)


def with_psycopg2_pool():
    def read(key):
        connection = pool.getconn()
        name = fetch(connection, key)
        pool.putconn(connection)  # rolls back
        return name

    pool = psycopg2.pool.ThreadedConnectionPool(1, 10, "")
    time_reads(read)
    pool.closeall()


def with_psycopg_pool():
    def read(key):
        with pool.connection() as connection:
            return fetch(connection, key)

    with psycopg_pool.ConnectionPool() as pool:
        pool.wait()
        time_reads(read)


def with_sqlalchemy(**options):
    def read(key):
        with sqlalchemy.orm.Session(engine) as session:
            return session.scalar(sqlalchemy.text(QUERY + ":key"), {"key": key})

    engine = sqlalchemy.create_engine("postgresql+psycopg2://", **options)
    time_reads(read)
    engine.dispose()


def with_asyncpg(connect, **options):
    async def read_all():
        source = await connect(**options)
        for key in KEYS:
            began = time.perf_counter()
            record(key, began, await source.fetchval(QUERY + "$1", key))
        await source.close()

    asyncio.run(read_all())


CASES = {
    "asyncpg": functools.partial(with_asyncpg, asyncpg.connect),
    "asyncpg_without_cache": functools.partial(with_asyncpg, asyncpg.connect, statement_cache_size=0),
    "asyncpg_pool": functools.partial(with_asyncpg, asyncpg.create_pool),
    "psycopg2": functools.partial(with_connection, psycopg2),
    "psycopg2_pool": with_psycopg2_pool,
    "psycopg3": functools.partial(with_connection, psycopg),
    "psycopg3_pool": with_psycopg_pool,
    "sqlalchemy": with_sqlalchemy,
    "sqlalchemy_pre_ping": functools.partial(with_sqlalchemy, pool_pre_ping=True),
}
CASES[CASE]()
