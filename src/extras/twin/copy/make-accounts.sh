# Makes the groups and users that this machine lacks, with the numbers that they have on the other one.
# They come as lines:
# group:NAME:ID, user:NAME:ID:GROUP:HOME:SHELL:MODE OF ITS HOME:COMMENT, member:USER:GROUP.
# Prints those that got another number.
while IFS=: read -r kind name id group home shell mode comment; do
  case $kind in
    group)
      getent group "$name" >/dev/null || groupadd --gid "$id" -- "$name" 2>/dev/null ||
        { groupadd -- "$name" && echo "$name"; } || exit
      ;;
    user)
      getent passwd "$name" >/dev/null && continue
      set -- --no-create-home --gid "$group" --home-dir "$home" --shell "$shell" --comment "$comment" -- "$name"
      useradd --uid "$id" "$@" 2>/dev/null || { useradd "$@" && echo "$name"; } || exit
      case $mode:$home in
        0000:*) ;;
        *:/home/*)
          [ -e "$home" ] || { install -d -m "$mode" -o "$name" -g "$group" -- "$home" &&
            echo "$home" >>/var/lib/before-copy/folders; } ;;
      esac
      ;;
    # Those of packages that come later are not there yet: this program runs again after them.
    member)
      ! getent group "$id" >/dev/null || ! getent passwd "$name" >/dev/null ||
        usermod --append --groups "$id" -- "$name" ;;
  esac
done
exit 0
