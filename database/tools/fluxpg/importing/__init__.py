"""Chooses the place for PostgreSQL's data, makes the data of a new cluster, and imports a database into it."""
