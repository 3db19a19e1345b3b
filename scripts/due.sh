#!/bin/sh
# npm run test:due: the host tests that the ledger has as due.
. "$(dirname "$0")/set-up.sh"
exec node scripts/due.ts "$@"
