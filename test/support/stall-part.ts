/** Scripts for the old node of a move, which keep it half done for as long as a test needs. */

/** The release of the part $1 waits. A mount hides the plan, so that a power cut leaves nothing behind. */
export const stallPart = `set -e; plan=$(echo /etc/relais/moves/*.json)
wait='"sh","-c","touch /run/stalled; while [ -e /run/stall ]; do sleep 0.1; done; exec \\\\"$@\\\\"","sh",'
sed "/\\"name\\":\\"$1\\"/s|\\"release\\":\\[|&$wait|" $plan >/run/stalled.json
! cmp -s $plan /run/stalled.json || exit 1
touch /run/stall; mount --bind /run/stalled.json $plan`;

export const untilStalled = "timeout 120 sh -c 'until [ -e /run/stalled ]; do sleep 0.1; done'";

export const endStall = 'rm -f /run/stall; umount --lazy --quiet /etc/relais/moves/*.json; rm -f /run/stalled';
