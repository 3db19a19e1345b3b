/** Tries the servers of a node outside of the cluster, before and after its upgrade. No visitor comes to a node whose pages got worse. */

import { hostOf } from '../../actions/planned-work/work-step.ts';
import { script, withStdin, withTimeout } from '../../command/command.ts';
import { programText } from '../../command/program-text.ts';
import { quote } from '../../command/quote.ts';
import { errorLogsOf } from '../../config/error-log.ts';
import { runsOnce, type Server, serverId, serversOf } from '../../config/servers.ts';
import { fault } from '../../diagnostic/diagnostic.ts';
import { releaseFolder } from '../../facts/releases.ts';
import type { Host } from '../../hosts/host.ts';
import { expectationOf } from '../../plan/servers/unit-agent.ts';
import { runStep, StepFailed } from '../../progress/run-step.ts';
import { ownSettings } from './look-at-machine.ts';
import type { Stage } from './release-work.ts';

const program = programText(import.meta.url, './try-server.sh');

/** Programs come first, because the pages of a web server may need them. One that must not run twice is tried by the move. */
const triedServers = ({ config }: Stage): readonly Server[] =>
  serversOf(config)
    .filter((server) => !runsOnce(server))
    .toSorted((a, b) => Number(b.kind.unit === '') - Number(a.kind.unit === ''));

const tryAll = async (host: Host, stage: Stage, waitS: number) => {
  const servers = triedServers(stage);
  const tried = [];
  try {
    for (const server of servers) {
      const { pages = '', expected = '', listens = '' } = expectationOf(server);
      const values = Object.entries({ unit: server.unit, ready: 'release', timeout: '20', pages, expected, listens });
      const env = Object.fromEntries(values.map(([name, value]) => [`OCF_RESKEY_${name}`, value]));
      const asked = { ...withTimeout(script(program, server.unit, String(waitS)), 1_800_000), env };
      tried.push({ server, ...(await host.run(asked)) });
    }
    return tried;
  } finally {
    if (servers.length > 0)
      await host.run(withTimeout(script('systemctl stop "$@"', ...servers.map(({ unit }) => unit)), 300_000));
  }
};

const fileOf = (server: Server): string => `${releaseFolder}/pages-${serverId(server)}`;

export const notePages = (node: string, stage: Stage): Promise<void> =>
  runStep(stage.report, { id: `${node}/pages`, title: `note how the pages of ${node} answer` }, async () => {
    const host = hostOf(stage, node);
    for (const { server, stdout } of await tryAll(host, stage, 20))
      await host.run(withStdin(script('mkdir -p "$1" && cat >"$2"', releaseFolder, fileOf(server)), stdout));
  });

/** @param before and @param now printed by try-server.sh. Without a note, everything counts as having worked. */
export const whatIsWorse = (before: string, now: string): string | undefined => {
  const [[wasFound = '', ...was], [found = '', ...pages]] = [before.trim().split('\n'), now.trim().split('\n')];
  const statusOf = (page: string): number => Number(was.find((line) => line.slice(4) === page)?.slice(0, 3) ?? 200);
  const isGood = (status: number): boolean => status > 0 && status < 400;
  if (found === 'stopped' && wasFound !== found) return 'it does not start';
  const worse = pages.find((line) => isGood(statusOf(line.slice(4))) && !isGood(Number(line.slice(0, 3))));
  if (worse !== undefined)
    return `${worse.slice(4)} ${worse.startsWith('000') ? 'gives no answer' : `answers with ${worse.slice(0, 3)}`}`;
  return found === 'well' || (wasFound !== '' && wasFound !== 'well') ? undefined : 'it does not answer as expected';
};

/** @throws StepFailed when a server is worse than before */
export const tryPages = (node: string, stage: Stage): Promise<void> =>
  runStep(stage.report, { id: `${node}/trial`, title: `try the pages of ${node}, without visitors` }, async () => {
    const host = hostOf(stage, node);
    await needEnvironments(host, stage);
    const files = await Promise.all(triedServers(stage).map((server) => host.read(fileOf(server))));
    const notes = files.map((bytes) => String(Buffer.from(bytes ?? [])));
    const tried = await tryAll(host, stage, notes.every((note) => note === '' || note.startsWith('well')) ? 60 : 20);
    for (const [at, { server, stdout, stderr }] of tried.entries()) {
      const worse = whatIsWorse(notes[at] ?? '', stdout);
      if (worse === undefined) continue;
      const sites = server.services.flatMap((service) => service.server?.sites ?? []);
      throw new StepFailed(
        fault('release/page-fails', {
          host: node,
          message: `${server.unit} fails on ${node} with Debian ${stage.release.debian[1]}: ${worse}. No visitor comes to ${node}.`,
          remedy: `Fix it on ${node}. To try it there: systemctl start ${server.unit}; its errors are in ${errorLogsOf(server.kind, sites)}\nThen: ${stage.again}\nThe way back is in docs/updates.md#the-next-debian.`,
          detail: stderr.trim(),
        }),
      );
    }
  });

/** `venv --upgrade` writes pyvenv.cfg again, and would take the packages of Debian away from an environment that uses them. */
export const remakeEnvironment = (folder: string): string =>
  [
    `python3 -m venv --upgrade $(grep -qi '^include-system.*true' ${quote(`${folder}/pyvenv.cfg`)} && echo --system-site-packages) ${quote(folder)}`,
    `${quote(`${folder}/bin/python`)} -m pip install -r ${quote(`${releaseFolder}/requirements${folder.replaceAll('/', '-')}.txt`)}`,
  ].join(' && ');

/** Workers and jobs have no page that would show it. */
const needEnvironments = async (host: Host, { release, again }: Stage): Promise<void> => {
  const { stdout } = await host.run(
    withTimeout(script(`${ownSettings}\nused_environments "$1"`, release.python[0]), 600_000),
  );
  const folders = stdout.split('\n').filter(Boolean);
  if (folders.length === 0) return;
  throw new StepFailed(
    fault('release/python-environment', {
      host: host.name,
      message: `${folders.join(', ')} on ${host.name} was made for Python ${release.python[0]}, which is ${release.python[1]} now. No visitor comes to ${host.name}.`,
      remedy: `Type on ${host.name}: ${folders.map(remakeEnvironment).join('; ')}\nThen: ${again}`,
    }),
  );
};
