"""`fluxpgctl top`: what runs on all nodes, who blocks whom, and who holds the sessions."""
