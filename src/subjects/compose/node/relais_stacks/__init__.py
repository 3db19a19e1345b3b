"""Made by relais: parts of the program `stack`, which runs containers. See docs/containers.md"""
