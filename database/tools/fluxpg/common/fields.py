"""Reads a stored JSON object, to which a newer release may have added fields."""
from collections.abc import Mapping
from typing import Any, TypeVar

Stored = TypeVar("Stored")


def known(kind: type[Stored], fields: Mapping[str, Any]) -> Stored:
    """`kind` is a NamedTuple. The fields that it lacks are left out."""
    return kind(**{name: value for name, value in fields.items() if name in kind.__annotations__})
