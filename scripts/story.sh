#!/bin/sh
# npm run story: the life of a site on real hosts.
. "$(dirname "$0")/set-up.sh"
exec node scripts/story.ts "$@"
