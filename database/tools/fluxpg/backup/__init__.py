"""Backups with pgBackRest. Begin with plan.py: it decides what can be restored. docs/reference/backups.md is the manual."""
