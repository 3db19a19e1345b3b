#!/bin/sh
# Made by relais: succeeds if the other nodes should hear from this one. Python would cost ten times as much.
set -- "$run_prefix"address-*
[ -e "$1" ] || exit 1
cd "$run_setup" 2>/dev/null || exit 0
# Somebody may have made the nodes equal, or have replaced one.
minutes=60
[ ! -e left ] || minutes=2
[ -z "$(find sent -mmin "-$minutes" 2>/dev/null)" ] ||
  [ -n "$(find -files0-from watched -maxdepth 0 -cnewer sent -print -quit 2>&1)" ]
