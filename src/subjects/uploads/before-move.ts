/** Asks a node that is to be left whether the others have all that its programs wrote, and waits for it while visitors are served. */
import { command, withTimeout } from '../../command/command.ts';
import { fault } from '../../diagnostic/diagnostic.ts';
import type { Host } from '../../hosts/host.ts';
import type { BeforeMove } from '../lifecycle.ts';
import { handOverProgram } from './hand-over.ts';

export const beforeMove: BeforeMove = {
  until: 'all nodes have all files and SQLite databases',
  stage: 'last',
  waitOf: ({ config, from, services, members, hostOf, signal }) => {
    const synced = config.services.filter(({ name, sync = [] }) => sync.length > 0 && services.includes(name));
    const names = synced.map(({ name }) => name);
    // Without another node, nothing moves.
    if (names.length === 0 || members.length === 0) return undefined;
    return {
      id: 'files',
      title: `wait until the other nodes have all files of ${names.join(', ')}`,
      run: async (onLine) => {
        const onMissing = (missing: FilesMissing): void => onLine(missingText(missing));
        for (const node of [from, ...members]) {
          const why = await awaitFiles(hostOf(node), names, { onMissing, signal });
          signal.throwIfAborted();
          if (why === undefined) continue;
          return fault('work/files-missing', {
            host: node,
            place: synced[0]?.place,
            message: `Some files of ${names.join(', ')} can't be replicated from ${node}: ${why}.`,
            remedy: 'The service stays where it is, so that no file is lost. To see the reason: relais status',
          });
        }
        return undefined;
      },
    };
  },
};

const missingText = ({ files, bytes, node }: FilesMissing): string => {
  const size = bytes < 1e6 ? `${Math.ceil(bytes / 1e3)} kB` : `${(bytes / 1e6).toFixed(1)} MB`;
  return `${node} lacks ${files} ${files === 1 ? 'file' : 'files'}, ${size}`;
};

interface FilesMissing {
  readonly files: number;
  readonly bytes: number;
  /** The one that lacks them. */
  readonly node: string;
}

interface WaitOptions {
  readonly onMissing: (missing: FilesMissing) => void;
  readonly signal?: AbortSignal | undefined;
}

/** The program gives up by itself, a minute after the last file that arrived. */
const longestMs = 12 * 3_600_000;

/**
 * @param services whose folders are meant
 * @returns why not all nodes can have all files; undefined where they have
 * @throws HostError where the host is lost
 */
const awaitFiles = async (
  host: Host,
  services: readonly string[],
  { onMissing, signal }: WaitOptions,
): Promise<string | undefined> => {
  const asked = withTimeout(command(handOverProgram, 'prepare', ...services), longestMs);
  const onLine = (line: string): void => {
    const missing = readMissing(line);
    if (missing !== undefined) onMissing(missing);
  };
  const { exitCode, stdout, stderr } = await host.run(asked, { signal, onLine });
  if (exitCode === 0) return undefined;
  return /^refused (.+)$/m.exec(stdout)?.[1] ?? (stderr.trim().split('\n').at(-1) || `exit code ${exitCode}`);
};

/** `waiting FILES BYTES NODE` */
const readMissing = (line: string): FilesMissing | undefined => {
  const [, files, bytes, node] = /^waiting (\d+) (\d+) (\S+)$/.exec(line) ?? [];
  return node === undefined ? undefined : { files: Number(files), bytes: Number(bytes), node };
};
