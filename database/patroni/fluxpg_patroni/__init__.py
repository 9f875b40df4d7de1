"""The code that the patches of Patroni call."""
