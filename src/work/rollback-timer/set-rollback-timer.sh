# Sets the timer with which this node undoes an apply unless it is confirmed. $1 the folder of the history,
# $2 the id of the apply, $3 the timer, $4 its seconds, $5 the length of rollback.sh on stdin, which put-back follows,
# $6 the health of the cluster as JSON, then the ids of earlier applies that were not confirmed either.
set -eu
umask 077
cd "$1/$2"
id=$2 timer=$3 seconds=$4 health=$6
head -c "$5" >rollback
shift 6
cat >put-back
for each; do
  # Leaves out applies that this node has already undone.
  [ -d "../$each" ] && [ ! -e "../$each/fired" ] || continue
  cat "../$each/carried" 2>/dev/null
  echo "$each"
done >carried
units=/etc/systemd/system
cat >"$units/$timer.service" <<END
[Unit]
Description=Undoes the relais apply $id unless it is confirmed
[Service]
Type=oneshot
ExecStart=/bin/sh $PWD/rollback timer
END
cat >"$units/$timer.timer" <<END
[Unit]
Description=Waits for the relais apply $id to be confirmed
# Each sign of life restarts the timer. By default, systemd refuses more than five starts in ten seconds.
StartLimitIntervalSec=0
[Timer]
OnActiveSec=$seconds
AccuracySec=100ms
[Install]
WantedBy=timers.target
END
chmod 0644 "$units/$timer.service" "$units/$timer.timer"
mkdir -p "$units/timers.target.wants"
printf '%s\n' "$health" >health.json
# After a reboot, the timer starts again.
ln -sfn "../$timer.timer" "$units/timers.target.wants/$timer.timer"
echo "$seconds" >armed
sync -f armed
systemctl start "$timer.timer"
