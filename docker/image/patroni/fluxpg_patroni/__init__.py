"""What the patches of Patroni need to know about the files in pg_wal."""
