# Starts a server on a node that has no visitors, and prints how it answers: the result of the health check, and
# the HTTP status of each page. $1: its unit. $2: seconds to wait until it is healthy. The health check has its
# parameters in the environment.
unit=$1 until=$(($(date +%s) + $2))
systemctl reset-failed "$unit" 2>/dev/null
found=stopped
if systemctl start "$unit"; then
  while found=$(/usr/local/lib/relais/health look) && [ "$found" != well ] && [ "$(date +%s)" -lt "$until" ]; do
    sleep 2
  done
fi
echo "$found"
set -f
for page in $OCF_RESKEY_pages; do
  curl --silent --insecure --globoff --noproxy '*' --connect-to ::127.0.0.1: --max-time 30 --output /dev/null \
    --netrc-optional --netrc-file /etc/relais/health.netrc \
    --user-agent relais --write-out '%{http_code} ' "$page"
  echo "$page"
done
journalctl --quiet --no-pager --output=cat --lines=6 --unit="$unit" >&2
