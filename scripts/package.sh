#!/bin/sh
# npm run package: relais as a .deb, with Node in it, and as a tarball for npm.
. "$(dirname "$0")/set-up.sh"
exec node scripts/package.ts "$@"
