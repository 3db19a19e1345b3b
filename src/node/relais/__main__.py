"""Runs `main` of one module, and loads no other subject: python3 -m relais MODULE WORDS…"""

import sys
from importlib import import_module

from relais.system.package import keep_installed


def start(module: str) -> None:
    keep_installed()
    import_module(f"relais.{module}").main()


if __name__ == "__main__":
    start(sys.argv.pop(1))
