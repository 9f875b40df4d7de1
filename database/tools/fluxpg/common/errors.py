"""The error that ends a command with one sentence."""


class Failed(Exception):
    """The text is for the operator, and has no password."""
