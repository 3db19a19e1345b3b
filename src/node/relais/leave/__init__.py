"""`relais leave` on the node that stays as a plain server."""
