"""What people have set up on a machine beyond relais.yaml. commands.py describes it, and carry.py copies it.

relais also sends these modules to machines that have nothing of it.
"""
