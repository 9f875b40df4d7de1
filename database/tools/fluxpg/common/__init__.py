"""What the backups, the import, first aid and the patches of Patroni share."""
