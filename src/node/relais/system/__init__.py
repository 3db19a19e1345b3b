"""The only way to other programs, files and the kernel. It imports the standard library alone."""
