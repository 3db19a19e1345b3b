"""Made by relais: runs the command of `migrate:`."""
