# Does one phase of a change of keys on one machine: see replace-keys.ts.
# $1 the phase, $2 the folder, $3 the file with the certificates that are trusted. The new files are in $2/next.
# Where $3 is the machine's own certificate, too, that is the first one in it.
set -e
umask 077
phase=$1 trusted=$3
cd "$2"
[ -s "next/$trusted" ] || { echo "$2/next has no new keys." >&2; exit 1; }

# $1 is replaced with what the other files contain. Its owner and its mode stay.
stage() {
  name=$1
  shift
  cat -- "$@" >"next/.$name"
  if [ -e "$name" ]; then
    chown --reference="$name" "next/.$name"
    chmod --reference="$name" "next/.$name"
  fi
  sync "next/.$name"
}
put() { for name; do mv -f "next/.$name" "$name"; done; }

case $phase in
  trust)
    cat "$trusted" >next/.former
    stage "$trusted" next/.former "next/$trusted"
    put "$trusted" ;;
  use)
    set --
    for file in next/*; do
      [ "$file" = "next/$trusted" ] || { stage "${file#next/}" "$file"; set -- "$@" "${file#next/}"; }
    done
    stage "$trusted" "next/$trusted" next/.former
    # A key and its certificate have to change together.
    trap '' HUP INT TERM
    put "$@" "$trusted" ;;
  drop)
    stage "$trusted" "next/$trusted"
    put "$trusted"
    # Those of machines that have left would be taken for valid if one came back.
    for file in *.pem; do [ -e "next/$file" ] || rm -f -- "$file"; done
    rm -r next ;;
esac
sync .
