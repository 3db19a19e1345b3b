#!/bin/sh
# Made by relais: keeps a file of each image that the stacks run, for the backups off the site.
# A registry may never have had an image, and its tags move. The program offsite runs this before it sends files.
set -eu
folder=${RELAIS_ROOT:-}/var/lib/relais-images
# Kilobytes that stay free: a full disk stops the database.
spare=1048576
umask 077
mkdir -p "$folder"

pins=
for definition in "${RELAIS_ROOT:-}"/etc/relais/stacks/*.json; do
  case $definition in *.next.json | *'*.json') continue ;; esac
  found=$(sed -n 's,^ *"pin": "localhost/\(relais-[0-9a-f]*:[0-9a-f]*\)"\,\?$,\1,p' "$definition")
  pins="$pins $found"
done

for pin in $pins; do
  [ ! -e "$folder/$pin.tar" ] || continue
  bytes=$(podman image inspect --format '{{.Size}}' "localhost/$pin")
  free=$(df --output=avail -k "$folder" | sed 1d)
  if [ "$free" -lt $((bytes / 1024 + spare)) ]; then
    echo "$folder has no room for an image of $((bytes / 1000000)) MB." >&2
    exit 1
  fi
  # podman would read a colon in the name of the file as the start of a tag.
  rm -f "$folder.new"
  podman save --quiet --output "$folder.new" "localhost/$pin" || { rm -f "$folder.new"; exit 1; }
  sync "$folder.new"
  mv "$folder.new" "$folder/$pin.tar"
done

# The former version goes only when the present one is there.
for file in "$folder"/relais-*.tar; do
  name=${file##*/}
  # shellcheck disable=SC2086
  printf '%s.tar\n' $pins | grep -qxF -- "$name" || rm -f -- "$file"
done
