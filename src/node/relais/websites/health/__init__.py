"""The health check of a server, and the actions of its agent ocf:relais:unit."""
