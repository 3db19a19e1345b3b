#!/bin/sh
# Made by relais twin.
# `only-beside ADDRESS` succeeds on the machine that has this address, so that a cron job runs once:
#   */5 * * * * root only-beside 192.0.2.10 || exit 0; /usr/local/bin/report
# Without a cluster it succeeds, too, unless this machine is still waiting to become one's second machine.
[ -z "$(ip -oneline address show to "$1")" ] || exit 0
[ ! -e /var/lib/pacemaker/cib/cib.xml ] && [ ! -e /var/lib/relais/second-machine ]
