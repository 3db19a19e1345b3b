"""Made by relais: hands a service over to another node. Begin with order.py."""
