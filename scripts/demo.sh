#!/bin/sh
# npm run demo: a shop that keeps its orders while its machines fail, next to one that is set up as in tutorials.
. "$(dirname "$0")/set-up.sh"
exec node scripts/demo.ts "$@"
