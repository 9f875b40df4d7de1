"""The program `upgrade-database`: the steps of a major upgrade, its rehearsal, and the way back. fluxpgd decides when a step runs."""
