"""`fluxpgctl import check`: rehearses an import, with the variables that a node would have."""
import os
import re
from pathlib import Path

import psycopg2

from ..common import catalog, majors
from ..common.errors import Failed
from ..common.session import Session
from ..common.text import some
from . import importing, incomplete, publisher, samples, source
from .arguments import ON, Address, initdb_options, source_address
from .errors import first_error, megabytes
from .node import open_source
from .roles import is_md5_of, is_reserved


def source_of_environment() -> str:
    return os.environ.get("IMPORT_FROM") or Path(os.environ.get("IMPORT_FROM_FILE", "/dev/null")).read_text()


def _request(origin: Address) -> importing.Request:
    user, options = os.environ.get("POSTGRES_USER", ""), initdb_options(os.environ.get("POSTGRES_INITDB_ARGS", ""))
    parts = (part.partition("=") for part in re.split(r",\s*(?=[\w.]+\s*=)", os.environ.get("POSTGRES_SETTINGS", "")))
    return importing.Request(origin, "", user or "postgres", os.environ.get("POSTGRES_DB") or user, False, options.chosen, options.words,
                             {name.strip().lower(): value.strip().strip("'\"") for name, _, value in parts if value})


def _of_following(session: Session, origin: Address) -> list[str]:
    try:
        if not (found := publisher.obstacles(session, publisher.PREFIX)):
            publisher.require_replication(origin)
    except Failed as error:
        return [str(error)]
    return found


def _of_passwords(session: Session, request: importing.Request) -> list[str]:
    """This cluster accepts no MD5 hash. POSTGRES_USER and `postgres` get their passwords from variables."""
    hashes = session.pairs("SELECT rolname, rolpassword FROM pg_authid WHERE rolcanlogin AND starts_with(rolpassword, 'md5') ORDER BY 1")
    lost = [role for role, stored in hashes.items()
            if role != request.user and not is_reserved(role) and not is_md5_of(stored, role, request.address.password)]
    said = [f"These roles lose their logins, because their passwords are in the old form MD5: {', '.join(lost)}. To keep a login, run "
            "`SET password_encryption = 'scram-sha-256'; ALTER ROLE ... PASSWORD '...'` in the source before the import, with the same "
            "password. Or run that here afterwards, or give one of the roles as POSTGRES_USER and POSTGRES_PASSWORD."] * bool(lost)
    password = os.environ.get("POSTGRES_PASSWORD")
    if password and request.user != "postgres" and request.user in hashes and not is_md5_of(hashes[request.user], request.user, password):
        said.append(f"POSTGRES_PASSWORD is not the password that {request.user} has in the source, so its clients will need the new one.")
    return said


def check(url: str, follows: bool) -> int:
    request, major = _request(source_address(url)), majors.for_new_cluster()
    with open_source(request.address) as session:
        found, notes = source.examine(session), []
        print(f"{request.address.place}: PostgreSQL {found.major}, {megabytes(found.size)} "
              f"in {len(session.column(catalog.TABLES))} tables. "
              f"Each node needs {megabytes(found.size * 4 // 3)} free.")
        print(f"Encoding {found.encoding}, locale {found.row['datcollate']}, extensions: {some(found.extensions)}.", flush=True)
        of_following = _of_following(session, request.address)
        reads_passwords, keeps_all = session.rows("SELECT has_table_privilege('pg_authid', 'SELECT'), "
                                                  "current_setting('max_slot_wal_keep_size') = '-1'")[0]
        warnings = (_of_passwords(session, request) if reads_passwords else []) + source.patroni_warnings(session, found.name)
        if not (of_import := source.wrong_database(session, request.address) + source.obstacles(session, found, major, request.initdb)):
            try:
                notes = importing.rehearse(majors.programs(major), Path("/var/tmp"), session, found, request, lambda _: None)
                print("The schema, the roles and some rows were imported into a scratch server.")
            except (Failed, psycopg2.Error) as error:
                of_import.append(first_error(str(error), 700))
    for what, obstacles in (("An import", of_import), ("IMPORT_FOLLOW=on", of_following)):
        print(f"{what} is prevented:" if obstacles else f"Nothing {'else ' * bool(of_import)}prevents {what.replace('An', 'an')}.",
              *(f"\n  - {sentence}" for sentence in obstacles), sep="")
    missing = incomplete.among(notes)
    for title, listed in (("It would not carry this over:", missing), ("Its report would say:", [n for n in notes if n not in missing])):
        if listed:
            print(title, *(f"\n  - {note}" for note in listed), sep="")
    for warning in warnings:
        print(warning)
    if not of_import:
        print(f"Not tried: more than {samples.ROWS} rows of a table, the rows of more than {samples.MOST_TABLES} tables, and whether the "
              "nodes have the space and can reach the source.")
    if not reads_passwords:
        print("This user may not read passwords, so other roles than itself and POSTGRES_USER will need new ones.")
    if not of_following and keeps_all:
        print("During replication, the source keeps its WAL for this cluster without a limit. Consider max_slot_wal_keep_size.")
    return int(bool(of_import or ((follows or os.environ.get("IMPORT_FOLLOW", "").strip().lower() in ON) and of_following)))
