#!/bin/sh
# Made by relais: Patroni calls it when PostgreSQL starts, stops, or is about to accept writes here,
# so that the service's address follows at once.
# A promotion ends where this fails: so it never does.
pipe=${RELAIS_DATABASE_RUN:-$run_database}/role
[ ! -p "$pipe" ] || echo changed 1<>"$pipe"
exit 0
