"""The programs that run beside PostgreSQL. database/README.md says how they fit together."""
