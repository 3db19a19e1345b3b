"""Runs the containers of a compose.yaml with podman. command.py has the verbs. See docs/containers.md"""
