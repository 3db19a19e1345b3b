/**
 * Gives a node the cluster's certificate for the arbiter with corosync-qdevice-net-certutil(8) and corosync-qnetd-certutil(8). The data goes
 * only through this process's memory, so the hosts need no connection to each other.
 */

import {
  type Command,
  type CommandResult,
  scratchFolder,
  script,
  withStdin,
  withTimeout,
} from '../../command/command.ts';
import { runPaths } from '../../command/run-paths.ts';
import { arbiterHost } from '../../config/cluster-config.ts';
import { type Diagnostic, fault } from '../../diagnostic/diagnostic.ts';
import type { Host } from '../../hosts/host.ts';
import type { CertificateAction, Step } from '../../plan/step.ts';
import { hostOf, type StepContext, stepFailed } from '../../work/steps/step-context.ts';
import { authorityFile, nodeCertificates } from './arbiter-names.ts';

/** @throws HostError if a connection is lost. The next apply starts again. */
export const handCertificate = async (
  step: Step,
  { cluster, from }: CertificateAction,
  context: StepContext,
): Promise<Diagnostic | undefined> => {
  const host = hostOf(step, context);
  const other = context.hosts.get(from === 'arbiter' ? arbiterHost : from.node);
  if (other === undefined) return notThere(step);
  const failed = from === 'arbiter' ? await haveSigned(host, other, cluster) : await takeFrom(host, other);
  return failed && stepFailed(step, failed, 'Correct the error above, then run relais apply again.');
};

const notThere = (step: Step): Diagnostic =>
  fault('apply/no-certificate', {
    message: `${step.node} did not get the cluster’s certificate, because no reachable host has it.`,
    remedy: 'Run relais apply again. It checks again which hosts are reachable.',
    host: step.node,
    place: step.origin,
  });

const request = `${nodeCertificates}/qdevice-net-node.crq`;

/** Contains the private key without a password, so only root may read it. */
const bundle = `${nodeCertificates}/qdevice-net-node.p12`;

/** @returns the answer of the command that failed */
const haveSigned = async (host: Host, arbiter: Host, cluster: string): Promise<CommandResult | undefined> => {
  const authority = await arbiter.read(authorityFile);
  if (authority === undefined) return nothingAt(authorityFile);
  const begun = await host.run(beginCertificates(authority, cluster));
  if (begun.exitCode !== 0) return begun;
  const asked = await host.read(request);
  if (asked === undefined) return nothingAt(request);
  const signed = await arbiter.run(sign(asked, cluster));
  if (signed.exitCode !== 0) return signed;
  const path = signedFile(cluster);
  const certificate = await arbiter.read(path);
  if (certificate === undefined) return nothingAt(path);
  return failedOf(await host.run(withTools(take, certificate)));
};

const takeFrom = async (host: Host, source: Host): Promise<CommandResult | undefined> => {
  const authority = await source.run(withTimeout(script(show, nodeCertificates, bundle), 30_000));
  if (authority.exitCode !== 0) return authority;
  const certificate = await source.read(bundle);
  if (certificate === undefined) return nothingAt(bundle);
  const begun = await host.run(beginCertificates(authority.stdout, ''));
  if (begun.exitCode !== 0) return begun;
  await host.write(bundle, certificate, { mode: 0o600, owner: 'root:root' });
  return failedOf(await host.run(withTimeout(script(takeBundle, nodeCertificates, bundle), 60_000)));
};

const failedOf = (answer: CommandResult): CommandResult | undefined => (answer.exitCode === 0 ? undefined : answer);

const nothingAt = (path: string): CommandResult => ({
  exitCode: 1,
  stdout: '',
  stderr: `There is no ${path}.`,
  elapsedMs: 0,
});

const signedFile = (cluster: string): string => `/etc/corosync/qnetd/nssdb/cluster-${cluster}.crt`;

/** Deletes old certificates first, because the tool only starts with an empty folder. $2 the cluster, or '' for no request. */
const begin = `set -e
${scratchFolder('dir')}
cat >"$dir/authority"
rm -rf -- "$1"
corosync-qdevice-net-certutil -i -c "$dir/authority"
[ -z "$2" ] || corosync-qdevice-net-certutil -r -n "$2"
# The tool does not sync the password of its database.
sync -f "$1"`;

const withTools = (text: string, stdin: string | Uint8Array, ...parameters: readonly string[]): Command =>
  withTimeout(withStdin(script(text, nodeCertificates, ...parameters), stdin), 60_000);

const beginCertificates = (authority: string | Uint8Array, cluster: string): Command =>
  withTools(begin, authority, cluster);

/** The tools exit with 0 even after errors, so the result is checked. */
const isThere = `certutil -L -d "$1" -n "Cluster Cert" >/dev/null`;

const take = `set -e
${scratchFolder('dir')}
cat >"$dir/certificate"
corosync-qdevice-net-certutil -M -c "$dir/certificate"
${isThere}`;

const takeBundle = `corosync-qdevice-net-certutil -m -c "$2" && ${isThere}`;

/** Prints the arbiter's CA certificate. Creates the bundle if another tool did not. */
const show = `umask 077
[ -s "$2" ] || pk12util -d "$1" -o "$2" -W "" -n "Cluster Cert" >/dev/null || exit
certutil -L -d "$1" -n "QNet CA" -a`;

/** Signs one request at a time, because an arbiter serves many clusters and numbers its certificates. */
const signOne = `set -e
${scratchFolder('dir')}
cat >"$dir/request"
exec 9>${runPaths.signLock}
flock 9
rm -f -- "$1"
corosync-qnetd-certutil -s -c "$dir/request" -n "$2"
[ -s "$1" ]`;

const sign = (asked: Uint8Array, cluster: string): Command =>
  withTimeout(withStdin(script(signOne, signedFile(cluster), cluster), asked), 60_000);
