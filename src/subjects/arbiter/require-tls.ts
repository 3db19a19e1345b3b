/** By default, corosync-qnetd checks a certificate only if the client chooses TLS. With `-s req`, it refuses all others. */
import type { Check } from '../../checks/check.ts';
import { script, withTimeout } from '../../command/command.ts';
import { programText } from '../../command/program-text.ts';
import { arbiterHost, type ClusterConfig } from '../../config/cluster-config.ts';
import { type Diagnostic, fault, note, warning } from '../../diagnostic/diagnostic.ts';
import { printableLine } from '../../hosts/printable.ts';
import { usesTls } from '../../plan/corosync-device.ts';
import { desiredCorosync } from '../../plan/desired-corosync.ts';
import type { ArbiterTls, CertificateElement } from '../../plan/element.ts';
import type { Change } from '../../plan/element-kind.ts';
import type { Step } from '../../plan/step.ts';
import { arbiterPort, qnetdUnit } from './arbiter-names.ts';

export const tlsProgram = programText(import.meta.url, './require-tls.sh');

export const requiredTls: ArbiterTls = { state: 'required', isWritten: true, isChosen: false, plain: [], needed: [] };

/** @param output of `look` */
export const readTls = (output: string): ArbiterTls => {
  const lines = output.split('\n');
  const after = (start: string) => lines.flatMap((line) => (line.startsWith(start) ? line.slice(start.length) : []));
  return {
    state: (['required', 'optional', 'stopped'] as const).find((each) => each === after('tls is ')[0]) ?? 'unknown',
    isWritten: lines.includes('tls written'),
    isChosen: lines.includes('tls chosen'),
    plain: after('tls plain '),
    needed: after('tls needed '),
  };
};

/** No cluster may lose its vote or its quorum by it. `check` reports what is left. */
export const tlsChange = (
  { tls: wanted, node, cluster, origin }: CertificateElement,
  actual: CertificateElement | undefined,
): Change | undefined => {
  const { state, isWritten, isChosen, plain, needed } = actual?.tls ?? readTls('tls is stopped');
  if (wanted === undefined || isWritten || isChosen || state === 'required' || state === 'unknown') return undefined;
  if (plain.some((name) => name !== cluster)) return undefined;
  const [waitsFor] = [...needed, ...plain];
  const when =
    waitsFor === undefined ? '' : ` from its next start, because the cluster ${printableLine(waitsFor)} needs it now`;
  const program = script(tlsProgram, waitsFor === undefined ? 'now' : 'later', cluster);
  const step: Step = {
    ...{ id: `${node}/require TLS`, node, origin },
    // Before any node is stopped.
    wave: 'certificates',
    title: `let corosync-qnetd require certificates${when}`,
    action: { kind: 'run', commands: [withTimeout(program, 300_000)] },
  };
  const title = `corosync-qnetd: requires certificates${when || (state === 'optional' ? ', restarted' : '')}`;
  return { difference: { node, change: actual === undefined ? 'add' : 'change', title, origin }, steps: [step] };
};

export const arbiterTls: Check = {
  id: 'arbiter-tls',
  title: 'the arbiter requires certificates',
  isFor: ({ arbiter }) => arbiter?.ssh !== undefined,
  run: async ({ config, arbiter, options }) => {
    const answer = await arbiter?.run({ ...script(tlsProgram, 'look'), name: 'arbiter-tls' }, options);
    return answer === undefined ? [] : judgeTls(config, readTls(answer.stdout));
  },
};

const optionsFile = '/etc/default/corosync-qnetd';
const restart = `systemctl daemon-reload && systemctl restart ${qnetdUnit}`;

export const judgeTls = (config: ClusterConfig, tls: ArbiterTls): readonly Diagnostic[] => {
  const about = { host: arbiterHost, place: config.arbiter?.place };
  if (!usesTls(desiredCorosync(config))) {
    const message = 'The arbiter requires certificates, so it gives no vote to a cluster with tls: off.';
    const remedy = `Remove tls: off. Or add -s on to the options in ${optionsFile} there, and type: ${restart}`;
    return tls.state === 'required' ? [fault('check/arbiter-requires-tls', { ...about, message, remedy })] : [];
  }
  if (tls.state === 'required' || tls.state === 'stopped') return [];
  if (tls.state === 'unknown') {
    const message = 'corosync-qnetd on the arbiter does not report whether it requires certificates.';
    return [warning('check/arbiter-without-tls', { ...about, message, remedy: 'Type there: corosync-qnetd-tool -s' })];
  }
  const message = `The arbiter accepts clients without a certificate, so everybody who reaches its TCP port ${arbiterPort} can pose as a node.`;
  const byHand = remedyByHand(config.cluster, tls);
  const remedy = byHand ?? 'To change that: relais apply';
  return [(byHand === undefined ? note : warning)('check/arbiter-without-tls', { ...about, message, remedy })];
};

const remedyByHand = (cluster: string, { isWritten, isChosen, plain, needed }: ArbiterTls): string | undefined => {
  const other = plain.find((name) => name !== cluster);
  if (other !== undefined)
    return `The cluster ${printableLine(other)} uses it without one. Give it a certificate or another arbiter, then: relais apply`;
  if (isChosen)
    return `Its own options decide that. Write -s req -c on there, in ${optionsFile} or in its ExecStart. When all nodes of its clusters are online, type: ${restart}`;
  if (!isWritten || plain.length > 0) return undefined;
  return needed[0] === undefined
    ? `All its clusters keep quorum during a restart. Type there: ${restart}`
    : `It needs a restart, but the cluster ${printableLine(needed[0])} lacks a node, and could lose quorum. Repair that node, then: relais check`;
};
