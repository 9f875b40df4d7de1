"""Gives a restored database the dynamic configuration that it had. fluxpg/backup/kept_settings.py writes the file."""
import copy
import json
from pathlib import Path
from typing import Any

from fluxpg.contract import RESTORED_SETTINGS
from patroni.utils import patch_config


def take_settings(patroni: Any) -> None:
    """Before PostgreSQL's first start. Patroni writes the result to etcd when the database is complete."""
    file = Path(patroni.postgresql.data_dir, RESTORED_SETTINGS)
    if not file.exists():
        return
    config = copy.deepcopy(patroni.config.dynamic_configuration)
    if patch_config(config, json.loads(file.read_text())) and patroni.config.set_dynamic_configuration(config):
        patroni.postgresql.reload_config(patroni.config["postgresql"])
    file.unlink()
