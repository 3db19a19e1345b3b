/** Copies the passwords of the accounts that a copy makes, so that people can log in from the first failover on. */
import { type Command, script, withStdin } from '../../../command/command.ts';
import { secret } from '../../../command/secret.ts';

/** An account that this machine had before keeps its own. One that has expired must not be open here: shadow(5). */
const setHashes = `before=$(tar --extract --gzip --to-stdout --file="$1" etc/passwd) || exit
while IFS=: read -r name hash expires; do
  printf '%s\\n' "$before" | cut -d : -f 1 | grep -qxF -- "$name" && continue
  chage --expiredate "\${expires:--1}" -- "$name" && printf '%s:%s\\n' "$name" "$hash" | chpasswd --encrypted || exit
done`;

/** @param shadow the text of /etc/shadow on the running server. @param accounts lines for make-accounts.sh */
export const setPasswords = (shadow: string, accounts: readonly string[]): Command => {
  const lines = shadow.split('\n').flatMap((line) => {
    const [name, hash = '', , , , , , expires = ''] = line.split(':');
    const isCopied = hash.includes('$') && accounts.some((each) => each.startsWith(`user:${name}:`));
    return isCopied ? `${name}:${hash}:${expires}\n` : [];
  });
  return withStdin(script(setHashes, '/var/lib/before-copy/etc.tar.gz'), secret(lines.join('')));
};
