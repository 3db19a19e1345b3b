"""Hands a service over to another node. Begin with order.py."""
