"""Chooses the place for PostgreSQL's data, and makes the data of a new cluster."""
