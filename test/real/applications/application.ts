/** What the story needs to know of an application, and the probes that follow from it. All scripts are for `sh -e`. */
import type { Scene } from '../../stories/scene.ts';
import { inCopy } from '../../support/probes/mirrored.ts';
import { linesOn, makeText, type Probe, textValue } from '../../support/probes/probe.ts';
import { ask } from '../../support/probes/request.ts';
import type { WorkProbe } from '../../support/probes/work/work-probe.ts';

export interface Application {
  readonly name: string;
  /** Next to relais.yaml. */
  readonly files: Readonly<Record<string, string>>;
  /** Debian's packages for the lab's client. */
  readonly clients: readonly string[];
  /** Before the first apply. */
  readonly install?: (scene: Scene) => Promise<unknown>;
  /** After it: accounts and repositories, as the application's manual makes them. */
  readonly setUp: (scene: Scene) => Promise<unknown>;
  readonly probes: readonly Probe[];
  /** Its data: for a stack below `$copy`, a snapshot of the node's copy of its volume. A service's volume has the full path. */
  readonly folder: string;
  readonly volume: string;
  /** The application's own check. It runs in a copy of the folder, because some checks write or repair. */
  readonly check: string;
  /** Runs on the client, in an empty folder: a new user fetches the data. */
  readonly fetch: string;
}

export const password = 'of-a-story';

const inEmptyFolder = `set -e; export HOME=/root USER=root; top=$(mktemp -d); trap 'rm -rf "$top"' EXIT; cd "$top"`;

/** A working copy would send again what a takeover has lost, and so hide the loss. It is dropped after a failure, and for another node. */
const inWorkingCopy = `set -e; export HOME=/root USER=root; top=/root/$1 node=$2 act=$3 key=$4 value=$5
[ "$(cat "$top.node" 2>/dev/null)" = "$node" ] || rm -rf "$top"
rm -f "$top.node"; mkdir -p "$top"; cd "$top"`;

interface Scripts {
  readonly name: string;
  /** Runs on the client, with $act (store, replace, delete), $key and $value. Its success is the acknowledgement. */
  readonly write: string;
  /** Runs on a node, in an empty folder. Prints KEY:VALUE for each item. */
  readonly list: string;
  readonly isAppendOnly?: true;
  /** The stack or the service whose volume has its data. `list` finds that in `$copy`. */
  readonly volume: string;
}

export const probeOf = ({ name, write, list, isAppendOnly, volume }: Scripts): Probe => {
  const script = `${inWorkingCopy}\n${write}\necho "$node" >"$top.node"`;
  const probe: Probe = {
    name,
    isAppendOnly,
    pages: {},
    packages: [],
    mayLoseMs: 0,
    make: makeText,
    runClient: async (site, act, { key, value }) => {
      // Clients do not say which node has answered them, so nginx is asked.
      const answer = await ask(site, probe, '');
      if (answer.kind !== 'acknowledged') return { kind: 'not sent', error: answer.error };
      const words = [script, 'sh', name, answer.node, act, key, value?.content ?? ''];
      return await linesOn(site.lab, 'client', 'exec timeout 60 sh -c "$@"', ...words).then(
        () => answer,
        ({ message }: Error) => ({ kind: 'unknown', error: message }),
      );
    },
    read: async (lab, node) =>
      (await linesOn(lab, node, inCopy(`${inEmptyFolder}\n${list}`, volume))).map((line) => {
        const [key = '', text = ''] = line.trim().split(':');
        return { key, ...textValue(text) };
      }),
  };
  return probe;
};

export const checkOf = ({ name, folder, volume, check, fetch }: Application): WorkProbe => ({
  name,
  watch: (site) => async () => {
    const run = (host: string, script: string): Promise<readonly string[]> =>
      linesOn(site.lab, host, script).then(
        () => [],
        ({ message }: Error) => [`${name} on ${host}: ${message}`],
      );
    const source = folder.startsWith('/') ? `$copy${folder}` : folder;
    const script = inCopy(`${inEmptyFolder}\ncp -a ${source} copy; cd copy\n${check}`, volume);
    const onNodes = site.nodes.map((node) => run(node, script));
    return (await Promise.all([...onNodes, run('client', `${inEmptyFolder}\n${fetch}`)])).flat();
  },
});

export const installPackages =
  'apt-get -qq update && DEBIAN_FRONTEND=noninteractive apt-get -qq install --no-install-recommends "$@" >/dev/null';

export const unitOf = (command: string): string =>
  `[Service]\nUser=www-data\nExecStart=${command}\n\n[Install]\nWantedBy=multi-user.target\n`;
