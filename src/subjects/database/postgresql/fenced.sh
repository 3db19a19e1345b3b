#!/bin/sh
# Made by relais: Pacemaker calls it when a node was switched off for certain.
# A machine without power has no use for the key that makes it the primary:
# taking that away at once saves some 12 seconds without writes.
# The program that looks after PostgreSQL does it, as root.
case "$CRM_alert_kind:$CRM_alert_rc:$CRM_alert_desc" in
  'fencing:0:Operation reboot of '* | 'fencing:0:Operation off of '*) ;;
  *) exit 0 ;;
esac
pipe=${RELAIS_DATABASE_RUN:-/run/relais-database}/fenced
# Opened for reading too, a pipe keeps nobody waiting.
[ ! -p "$pipe" ] || echo "$CRM_alert_node" 1<>"$pipe"
