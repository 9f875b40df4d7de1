"""Changes settings of PostgreSQL for a test."""
import json

from waiting import wait_until


def edit_config(node, **settings):
    """For all nodes. Returns once this one has read the change. None removes a setting."""
    def loaded():
        return node.sql("SELECT pg_conf_load_time()")

    def has_all():
        rows = node.rows("SELECT lower(name), setting FROM pg_file_settings WHERE sourcefile = current_setting('config_file')")
        return all(dict(rows).get(name) == (value if value is None else str(value)) for name, value in settings.items())

    before = loaded()
    node.exec("patronictl", "edit-config", "--force", "-q", *(f"--pg={name}={json.dumps(value)}" for name, value in settings.items()))
    wait_until(f"{node} has {settings}", lambda: has_all() and loaded() != before, step=0.3)


def on_one_server(name, value=None):
    """The statement with which a superuser edits a file of one server, be it a node or a plain PostgreSQL. None undoes that."""
    rows = "SELECT WHERE false" if value is None else f"SELECT $${name} = '{value}'$$"
    program = f"f=postgresql.conf; [ ! -e patroni.dynamic.json ] || f=postgresql.base.conf; touch $f; sed -i '/^{name} =/d' $f; cat >> $f"
    return f"COPY ({rows}) TO PROGRAM $program${program}$program$"
