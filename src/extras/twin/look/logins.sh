# Prints the servers that log accounts in, each with its package, and the folders in /var/lib that packages brought.
# Such a server listens as root, and uses PAM. It works as an account only during a session.
exec 2>/dev/null
for pid in $(ss -Hltnp | grep -o 'pid=[0-9]*' | cut -d = -f 2 | sort -u); do
  grep -q '^Uid:.0.0' "/proc/$pid/status" || continue
  program=$(readlink "/proc/$pid/exe") || continue
  program=${program% (deleted)}
  package=$(dpkg-query --search "$program" | sed 's/[:,].*//; q')
  grep -q '/libpam\.so' "/proc/$pid/maps" || dpkg-query --listfiles "$package" | grep -q '/pam\.d/' || continue
  printf 'server\t%s\t%s\n' "${program##*/}" "$package"
done
grep -hxE '/var/lib/[^/]+' /var/lib/dpkg/info/*.list | sort -u | sed 's/^/packaged\t/'
