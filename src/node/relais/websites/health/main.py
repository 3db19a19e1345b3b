"""Asks a server of this node every second whether it answers.

  health look           asks once, and prints the result
  health watch [INODE]  asks until its result file is removed or replaced. Sets the node attribute that leads visitors
                        to this node. With the inode of that file, it continues the work of another version
  health agent ACTION   an action of the resource agent ocf:relais:unit

The agent starts the watch, and starts it again if it has ended. All commands have the agent's parameters.
"""

import sys

from relais.websites.health.options import Options


def main() -> None:
    options = Options()
    match sys.argv[1:]:
        case ["watch", *inode]:
            from relais.websites.health.watch import Watch

            Watch(options).run(int(inode[0]) if inode else None)
        case ["agent", action]:
            from relais.websites.health.agent import run_action

            run_action(options, action)
        case _:
            from relais.websites.health.check import look

            print(look(options))
