# Prints each rename-command of the configuration of Valkey or Redis: SERVER LINE COMMAND FILE. $1 is /etc.
# $1 a file, $2 how deep it is included.
list() {
  [ -r "$1" ] && [ "$2" -lt 8 ] || return 0
  grep -n -i -E '^[[:space:]]*(include|rename-command)[[:space:]]' "$1" | tr -d "\"'\r" | sed 's/:/ /' |
    while read -r line setting value _; do
      case $setting in
        [iI]*) for file in $value; do list "$file" $(($2 + 1)); done ;;
        *) echo "$name $line $value $1" ;;
      esac
    done
}
name=valkey
[ -e "$1/valkey/valkey.conf" ] || name=redis
list "$1/$name/$name.conf" 0
