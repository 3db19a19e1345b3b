# Asks apt what the next release would change, with sources and lists apart from those of the machine. So an
# `apt install` of the admin gets nothing of it. Standard input: the new sources, a line "BASE64 PATH" for each file.
# $1: simulate or download. The others: words for apt-get full-upgrade.
# NAME+ is left out where there is no such package.
next=/var/cache/relais-release
verb=$1
shift
umask 022
rm -rf "${next:?}/etc"
mkdir -p "$next/etc/apt/sources.list.d" "$next/lists/partial" || exit
while read -r text path; do
  # They may have passwords.
  (umask 077 && echo "${text#=}" | base64 -d >"$next$path") || exit
done
own() {
  program=$1
  shift
  "$program" -o Dir::Etc::SourceList="$next/etc/apt/sources.list" -o Dir::State::Lists="$next/lists" \
    -o Dir::Etc::SourceParts="$next/etc/apt/sources.list.d" -o Dir::Cache::pkgcache="$next/pkgcache.bin" \
    -o Dir::Cache::srcpkgcache= -o Acquire::Languages=none \
    -o DPkg::Lock::Timeout=300 -o APT::Get::List-Cleanup=true "$@"
}
own apt-get -qq --error-on=any update || exit
own apt-cache pkgnames >"$next/names" || exit
words=
for word; do
  case $word in
    *+) grep -qxF "${word%+}" "$next/names" || { echo "absent ${word%+}"; continue; } ;;
  esac
  words="$words $word"
done
# shellcheck disable=SC2086 # a list of names
set -- $words
# It changes nothing, as --simulate, which needs a minute for a whole release.
own apt-get --print-uris -y full-upgrade "$@" >"$next/printed" || { tail -n 12 "$next/printed" >&2; exit 1; }
changed_packages <"$next/printed" | tee "$next/changes"
grep -E '^(Need to get|After this operation)' "$next/printed"
if [ "$verb" = download ]; then
  own apt-get -qq -y --download-only full-upgrade "$@" || exit
  echo "$words" >"$next/words"
fi
echo end
