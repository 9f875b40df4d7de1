"""Nightly dumps on the nodes' own volumes. fluxpgd decides when one is made, copied or deleted."""
