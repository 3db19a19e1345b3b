"""The interfaces of providers of rented servers. A driver is a module with the name of its provider."""
