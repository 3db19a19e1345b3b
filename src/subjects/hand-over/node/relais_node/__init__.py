"""Made by relais: what its programs on a node have in common."""
