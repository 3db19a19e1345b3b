"""ssh at a service address, with one host key on all nodes. See docs/ssh.md"""
