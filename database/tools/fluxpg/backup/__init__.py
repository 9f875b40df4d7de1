"""Backups with pgBackRest. Begin with plan.py: it decides what can be restored. docs/backups.md is the manual."""
