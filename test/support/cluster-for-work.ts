/** A recorded cluster that accepts the commands of planned work, and notes them. */

import { type ActionContext, reportTo } from '../../src/actions/action-context.ts';
import type { Command, CommandResult } from '../../src/command/command.ts';
import { shellLine } from '../../src/command/quote.ts';
import { cibInForce, clusterXmlAnswer } from '../../src/facts/cib.ts';
import type { Host } from '../../src/hosts/host.ts';
import { recordingOf, servedBy } from '../status-of-recording.ts';
import { lockableHost } from './recorded-host.ts';

const cib = `<cib validate-with="pacemaker-3.9" epoch="7" num_updates="0" admin_epoch="0"><configuration>
<crm_config/><nodes><node id="1" uname="lan-master"/><node id="2" uname="lan-slave"/></nodes><resources/><constraints/>
</configuration><status/></cib>`;

export const installs = /\$apt --with-new-pkgs upgrade/;

/** What the commands change, by a word of theirs. */
const changes = [
  ['standby on', /crm_standby .*--update on/],
  ['standby off', /crm_standby .*--delete/],
  ['maintenance on', /maintenance-mode --update true/],
  ['packages', installs],
  ['data', /dpkg --configure -a && \$add/],
  ['page on', /systemd-tmpfiles --create/],
  ['page off', /sync \/etc\/tmpfiles.d && rm/],
] as const;

/** Two healthy nodes, and what is done to them: in order, with what becomes of their locks. */
export const aCluster = (answerTo: (line: string, node: string) => Partial<CommandResult> = () => ({})) => {
  const done: string[] = [];
  /** By `NODE:PATH`. */
  const files = new Map<string, string>();
  const answer = (command: Command, node: string): CommandResult => {
    const nothing = { exitCode: 0, stdout: '', stderr: '', elapsedMs: 1 };
    const line = shellLine(command).replaceAll('\n', ' ');
    const [change] = changes.find(([, fits]) => fits.test(line)) ?? [];
    if (change !== undefined) done.push(change === 'packages' || change === 'data' ? `${change} of ${node}` : change);
    return { ...nothing, ...answerTo(line, node) };
  };
  const startHost = (name: string): { readonly host: Host; readonly ready: Promise<void> } => {
    const host = lockableHost(name, recordingOf('healthy')[name] ?? [], { onLock: (event) => done.push(event) });
    host.read = async (path) =>
      files.has(`${name}:${path}`) ? Buffer.from(files.get(`${name}:${path}`) ?? '') : undefined;
    host.write = async (path, content) => void files.set(`${name}:${path}`, content as string);
    const run = host.run.bind(host);
    host.run = async (command, options) => {
      // The recorded nodes were not asked for their CIB.
      if (command === cibInForce.ask) return { ...(await run(command, options)), stdout: clusterXmlAnswer({ cib }) };
      return await run(command, options).catch((error: unknown) => {
        if (error instanceof Error && error.message.includes('holds no answer')) return answer(command, name);
        throw error;
      });
    };
    return { host, ready: Promise.resolve() };
  };
  const context: ActionContext = {
    ...reportTo(),
    ...{ cwd: '/', env: {}, signal: new AbortController().signal, startHost },
    askPage: async () => servedBy('lan-master'),
  };
  return { done, context, files };
};
