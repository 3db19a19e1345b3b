"""Made by relais: which nodes are current. rule.py decides, and service.py runs it."""
