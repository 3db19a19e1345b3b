/**
 * Waits until everything that was written on a host is on its disks. Package scripts, openssl, podman, certutil and
 * firewall managers do not wait for that, and after a power cut their files of the last 30 seconds are empty.
 */
import { type Command, script, withTimeout } from './command.ts';

/** One syncfs(2) for each file system with settings, programs or state. A plain `sync` would also wait for network disks. */
export const saveToDiskInShell = `stat -L -c '%d %n' / /etc /srv /usr/local /var/lib /var/www 2>/dev/null | sort -u -k 1,1 | cut -d ' ' -f 2 | xargs sync -f`;

export const saveToDisk: Command = { ...withTimeout(script(saveToDiskInShell), 600_000), name: 'save to disk' };
