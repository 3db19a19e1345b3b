# Prints the servers that log accounts in, each with its package, and the folders in /var/lib that packages brought.
# Such a server listens as root, and uses PAM. It works as an account only during a session.
# A "listener" is any other program of root that other machines can reach.
exec 2>/dev/null
for pid in $(ss -Hltnp | grep -o 'pid=[0-9]*' | cut -d = -f 2 | sort -u); do
  grep -q '^Uid:.0.0' "/proc/$pid/status" || continue
  program=$(readlink "/proc/$pid/exe") || continue
  program=${program% (deleted)}
  package=$(dpkg-query --search "$program" | sed 's/[:,].*//; q')
  if grep -q '/libpam\.so' "/proc/$pid/maps" || dpkg-query --listfiles "$package" | grep -q '/pam\.d/'; then
    printf 'server\t%s\t%s\n' "${program##*/}" "$package"
  elif ss -Hltnp 'not src 127.0.0.0/8 and not src [::1]' | grep -q "pid=$pid,"; then
    printf 'listener\t%s\n' "$package"
  fi
done
grep -hxE '/var/lib/[^/]+' /var/lib/dpkg/info/*.list | sort -u | sed 's/^/packaged\t/'
