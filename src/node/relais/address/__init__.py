"""The service addresses: their lease (service.py), and their visitors while something is interrupted (wait.py)."""
