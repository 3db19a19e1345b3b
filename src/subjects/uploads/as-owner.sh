#!/bin/sh
# Made by relais: runs a command as the user who copies the volumes of a stack, with root's rights in these volumes
# and nowhere else. See docs/decisions/containers.md
#
#   as-owner USER COMMAND...
#
# The command is root of a user namespace. Outside, that is USER, and its other numbers are those of no account.
# Only one mount translates between these and the numbers on the disk: mount_setattr(2), "ID-mapped mounts".
set -eu
USER=$1
shift
read -r folder <"/etc/relais/files/$USER.owners"
RELAIS_OWNER=$(id -u "$USER")
# As root, systemctl(1) would try a socket that only the real one may use.
export USER RELAIS_OWNER SYSTEMCTL_FORCE_BUS=1
group=$(id -g "$USER")
# systemd gives none of these to a user or a container: its UIDS-GIDS.md.
others=1:1900000001:99999999

# An apply may just have put a mirrored volume in its place.
[ "$(stat -c %u "$folder")" != 0 ] || { echo "$folder belongs to root, so it is not replicated." >&2; exit 1; }
# Root of a container can leave a program with the set-user-ID bit there.
[ "$(stat -c %a "$folder")" = 700 ] || chmod 700 "$folder"

# shellcheck disable=SC2016
exec unshare --mount --propagation slave sh -ec '
  mount --rbind --options "X-mount.idmap=$2" "$1" "$1" ||
    { echo "The file system of $1 cannot keep the owners of files. Use ext4, XFS or Btrfs." >&2; exit 1; }
  shift 2
  exec "$@"' as-owner "$folder" "u:0:$RELAIS_OWNER:1 g:0:$group:1 b:$others" \
  unshare --map-users="0:$RELAIS_OWNER:1" --map-users=$others --map-groups="0:$group:1" --map-groups=$others \
  --setuid 0 --setgid 0 setpriv --no-new-privs --securebits +no_setuid_fixup -- "$@"
