#!/bin/sh
# Holds what the sites of a web server answer on this node against what they answered before a change.
# $1 `note` or `compare`, $2 the file that the answers are noted in; then in twos the URL of a page,
# and the log that says why it is an error.
way=$1 noted=$2
shift 2

# Asked of this very node, whatever host the URL names. $1 the URL, $2 what to print of the answer.
# A maintenance page answers 200 only to relais. Behind it, the site may have answered 404 all along.
ask() {
  curl --silent --insecure --max-time 5 --noproxy '*' --connect-to '::127.0.0.1:' --user-agent relais \
    --netrc-optional --netrc-file /etc/relais/health.netrc \
    --output /dev/null --write-out "%header{retry-after}|$2" -- "$1" | sed 's/^300|200/|503/; s/^[^|]*|//'
}

# Prints the status of the page that visitors end up with: a site that leads to https is looked at there.
status_of() {
  found=$(ask "$1" '%{http_code} %{redirect_url}')
  host=${1#*://}
  case $1:$found in
    http://*:3*" https://${host%%/*}/"*) ask "${found#* }" '%{http_code}' ;;
    *) printf %s "${found%% *}" ;;
  esac
}

if [ "$way" = note ]; then
  mkdir -p "${noted%/*}"
  while [ $# -gt 0 ]; do
    echo "$(status_of "$1") $1"
    shift 2
  done >"$noted"
  exit 0
fi

# A server goes on with its former processes for a moment after it was told to read its configuration.
worse=
for turn in 1 2 3 4; do
  [ "$turn" = 1 ] || sleep 0.3
  for url in "$@"; do
    case $url in http*://*) ;; *) continue ;; esac
    before=$(awk -v url="$url" '$2 == url { print $1 }' "$noted" 2>/dev/null)
    case $before in 2* | 3* | 401) ;; *) continue ;; esac
    now=$(status_of "$url")
    case $now in 403 | 404 | 410) worse="$worse$url $now $before
" ;; esac
  done
  [ -z "$worse" ] || break
done
[ -n "$worse" ] || exit 0
while [ $# -gt 0 ]; do
  printf %s "$worse" | while read -r url now before; do
    [ "$url" = "$1" ] || continue
    echo "$url answers $now with this change, and answered $before before." >&2
    [ ! -s "$2" ] || { echo "$2:"; tail -n 3 "$2"; } >&2
  done
  shift 2
done
exit 1
