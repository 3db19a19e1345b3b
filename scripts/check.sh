#!/bin/sh
# npm run check: types, style and rooms, promises, dead code, shell programs, Python, pure tests, without a host.
# npm run lint: the same without the tests.
. "$(dirname "$0")/set-up.sh"
set +e
export NO_COLOR=1
names='types page style promises dead-code programs python tests'
[ "${1:-}" != lint ] || names="${names% tests} rooms"

for tool in shellcheck mypy; do
  command -v "$tool" >/dev/null && continue
  echo "Installing $tool (apt-get install $tool) …"
  { apt-get -qq install "$tool" || { apt-get -qq update && apt-get -qq install "$tool"; }; } >/dev/null || exit 1
done

out=$(mktemp -d) || exit 1
trap 'rm -rf "$out"' EXIT
began=$(date +%s)

# $1 a name, then the command: all of them run side by side.
run() {
  case " $names " in *" $1 "*) ;; *) return ;; esac
  name=$1
  shift
  (
    "$@" >"$out/$name.text" 2>&1
    echo $? >"$out/$name.exit"
    echo $(($(date +%s) - began)) >"$out/$name.seconds"
  ) &
}

run types tsc -p . --incremental --tsBuildInfoFile node_modules/.cache/tsc.tsbuildinfo
run page tsc -p src/extras/web/page --incremental --tsBuildInfoFile node_modules/.cache/tsc-page.tsbuildinfo
run style biome check --error-on-warnings .
run promises oxlint --type-aware --deny-warnings
run dead-code knip --cache
run programs sh -c 'git ls-files -co --exclude-standard "*.sh" bin | xargs shellcheck --shell=sh --severity=warning &&
  git ls-files -co --exclude-standard "*.bash" | xargs shellcheck --severity=warning &&
  git ls-files -co --exclude-standard "*.pl" | xargs -r -n 1 perl -c'
run python node scripts/python-lint.ts
run rooms vitest run --project quick test/rooms.test.ts
# A fifth of the random cases, and of the length of texts whose time is measured.
run tests env RELAIS_FUZZ="${RELAIS_FUZZ:-0.2}" vitest run --project quick
wait

failed=
for name in $names; do
  if [ "$(cat "$out/$name.exit" 2>/dev/null)" = 0 ]; then
    echo "ok      $name ($(cat "$out/$name.seconds") s)"
  else
    failed="$failed $name"
    echo "FAILED  $name"
    sed 's/^/  /' "$out/$name.text"
  fi
done

if [ -e "$out/tests.text" ]; then
  # The tests' own closing lines say how many there were.
  grep -E '^ *(Test Files|Tests) ' "$out/tests.text"
  echo 'Left to npm run test:pure, which has all random cases, too:'
  find src test -name '*.long.test.ts' | sort | sed 's/^/  /'
fi
echo "$(($(date +%s) - began)) s"
if [ -n "$failed" ]; then
  echo "failed:$failed" >&2
  exit 1
fi
