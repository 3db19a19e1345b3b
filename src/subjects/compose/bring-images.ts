/** Gives all nodes the same images, before a container needs them. One node asks the registry or builds it, and the others get what it has. */

import { posix } from 'node:path';
import { command, script, withTimeout } from '../../command/command.ts';
import { programText } from '../../command/program-text.ts';
import { type Diagnostic, fault, type Place } from '../../diagnostic/diagnostic.ts';
import type { Host } from '../../hosts/host.ts';
import { readOutput } from '../../hosts/read-output.ts';
import type { ImagesAction, Step } from '../../plan/step.ts';
import type { StepContext } from '../../work/steps/step-context.ts';
import { definitionFile, imagesFolder, stacksOf } from './compose.ts';
import { pinsOf } from './images.ts';
import type { Build, PinnedImage } from './stack.ts';
import { listPins, readPins } from './stack-kind.ts';
import { BadText } from './variables.ts';

const program = programText(import.meta.url, './images.sh');
const longestMs = 3 * 3_600_000;

/** Exit codes of images.sh. */
const [tooOld, noRoom] = [3, 28];

/** @throws HostError if a connection is lost. The next apply continues. */
export const bringImages = async (
  step: Step,
  { service, images, nodes }: ImagesAction,
  context: StepContext,
): Promise<Diagnostic | undefined> => {
  const { signal, onLine, config } = context;
  const hosts = nodes.flatMap((node) => context.hosts.get(node) ?? []);
  const run = (host: Host, ...words: readonly string[]) =>
    host.run(withTimeout(script(program, ...words), longestMs), { signal });
  const idOn = async (host: Host, pin: string): Promise<string | undefined> =>
    readPins((await host.run(withTimeout(script(listPins), 120_000), { signal })).stdout, service)[pin];
  const failed = (host: Host, { reference }: PinnedImage, detail: string): Diagnostic =>
    fault('apply/no-image', {
      ...{ host: host.name, place: step.origin, detail: detail.trim().split('\n').slice(-3).join('\n') },
      message: `${host.name} did not get the image ${reference}. The containers were not changed.`,
      remedy: `Check its name. For a private registry, type on ${host.name}: podman login --authfile /root/.docker/config.json REGISTRY\nAn image that one node has in podman or Docker needs no registry.`,
    });
  const { stack, front } = stacksOf(config).find(({ name }) => name === service) ?? {};
  for (const host of hosts) {
    await run(host, 'forget', pinsOf(service), definitionFile(service), ...images.map(({ pin }) => pin));
    await run(host, 'sweep', ...stacksOf(config).map(({ name }) => pinsOf(name)));
  }
  for (const image of images) {
    const { pin, reference } = image;
    const ids = await Promise.all(hosts.map((host) => idOn(host, pin)));
    // The pin may get another image now.
    if (ids.some((each) => each === undefined || each !== ids[0]))
      for (const host of hosts) await host.run(command('rm', '-f', `${imagesFolder}/${posix.basename(pin)}.tar`));
    let source = hosts[ids.findIndex(Boolean)];
    const build = stack?.builds.get(pin);
    // A move out of Docker is no upgrade.
    for (const host of front?.replaces === undefined ? [] : hosts) {
      const ofDocker = [
        'running',
        pin,
        service,
        front?.replaces ?? '',
        stack?.serviceOfPin.get(pin) ?? '',
        build?.when === 'always' ? '' : reference,
      ];
      if (source !== undefined) break;
      const { exitCode } = await run(host, ...ofDocker);
      if (exitCode === noRoom) return lacksRoom(host, image, step.origin);
      if (exitCode === 0) source = host;
    }
    if (source === undefined && build?.when !== 'always') {
      const present = [definitionFile(service), stack?.serviceOfPin.get(pin) ?? ''];
      const { outcome, host, complaint } = await fetchOnOne(hosts, image, { present, run, onLine });
      if (host === undefined) return undefined;
      if (outcome === 'no room') return lacksRoom(host, image, step.origin);
      if (outcome === 'found') source = host;
      else if (build === undefined)
        return { ...failed(host, image, complaint), ...(outcome === 'old' && onlyOld(host, image)) };
    }
    if (source === undefined && build !== undefined) {
      const built = await buildOnOne(hosts, image, build, { ...context, place: step.origin });
      if ('code' in built) return built;
      source = built;
    }
    if (source === undefined) return hosts[0] && failed(hosts[0], image, '');
    const id = await idOn(source, pin);
    const digests = (
      await source.run(
        command('podman', 'image', 'inspect', '--format', '{{range .RepoDigests}}{{println .}}{{end}}', pin),
      )
    ).stdout;
    const digest = /@(sha256:\w+)/.exec(digests)?.[1];
    for (const host of hosts.filter((each, at) => each !== source && ids[at] !== id)) {
      onLine(`${host.name} gets ${reference}`);
      if (digest !== undefined) await run(host, 'pull', `${reference.replace(/@.*|:[^/]*$/, '')}@${digest}`, pin);
      if (id !== undefined && (await idOn(host, pin)) === id) continue;
      const ssh = config.nodes.find(({ name }) => name === source?.name)?.ssh;
      if (ssh === undefined) throw new Error(`${source.name} is not a node.`);
      const input = readOutput(
        source.name,
        ssh,
        { text: 'exec podman save --quiet "$1"', parameters: [pin], stdin: '' },
        signal,
      );
      const { exitCode, stderr } = await host.run(withTimeout(script(program, 'load'), longestMs), {
        signal,
        input,
      });
      if (exitCode === noRoom) return lacksRoom(host, image, step.origin);
      if (id === undefined || (await idOn(host, pin)) !== id) return failed(host, image, stderr);
    }
  }
  return undefined;
};

interface Fetching {
  /** The definition that runs, and the service of this image in it. */
  readonly present: readonly string[];
  readonly run: (host: Host, ...words: readonly string[]) => ReturnType<Host['run']>;
  readonly onLine: StepContext['onLine'];
}

interface Fetched {
  readonly outcome: 'found' | 'missing' | 'old' | 'no room';
  readonly host: Host | undefined;
  /** The registry's error. */
  readonly complaint: string;
}

/** The registry comes first, because a tag that a node has may be old. */
const fetchOnOne = async (hosts: readonly Host[], image: PinnedImage, fetching: Fetching): Promise<Fetched> => {
  const [{ reference, pin }, { run, onLine }] = [image, fetching];
  let complaint = '';
  let withOld: Host | undefined;
  for (const verb of ['pull', 'find']) {
    const limits = verb === 'find' ? await findAgeLimits(hosts, reference, fetching) : [];
    for (const host of hosts) {
      onLine(`${host.name} ${verb === 'pull' ? 'pulls' : 'looks for'} ${reference}`);
      const { exitCode, stderr } = await run(host, verb, reference, pin, ...limits);
      if (exitCode === 0 && verb === 'find' && complaint !== '')
        onLine(`${host.name} uses its own copy, because the pull failed: ${complaint.trim().split('\n').at(-1)}`);
      if (exitCode === 0 || exitCode === noRoom)
        return { outcome: exitCode === 0 ? 'found' : 'no room', host, complaint };
      if (exitCode === tooOld) withOld ??= host;
      complaint ||= stderr;
    }
  }
  return { outcome: withOld === undefined ? 'missing' : 'old', host: withOld ?? hosts[0], complaint };
};

/** An older program must not get the migrated database. @returns OWN and OTHER for `find` of images.sh; '' allows any */
const findAgeLimits = async (
  hosts: readonly Host[],
  reference: string,
  { present, run }: Fetching,
): Promise<readonly string[]> => {
  // The admin has asked for the node's image, or for exactly this one.
  if (reference.startsWith('localhost/') || reference.includes('@')) return ['', ''];
  const answers = await Promise.all(hosts.map((host) => run(host, 'present', ...present, reference)));
  const never = String(Number.MAX_SAFE_INTEGER);
  if (answers.some(({ exitCode }) => exitCode !== 0)) return [never, never];
  const running = answers.flatMap(({ stdout }) => [...stdout.matchAll(/^(\S+) (-?\d+)?$/gm)]);
  const times = running.flatMap(([, , built]) => (built === undefined ? [] : Number(built)));
  if (times.length === 0) return ['', running.length === 0 ? '' : never];
  const builtS = Math.max(...times);
  // A new `pulled:` asks for a newer image. The present one would only hide that the pull has failed.
  return [builtS, running.some(([, name]) => name === reference) ? builtS + 1 : builtS].map(String);
};

const onlyOld = ({ name }: Host, { reference }: PinnedImage): Pick<Diagnostic, 'message' | 'remedy'> => {
  const own = `localhost/${reference.replace(/^[^/]+\/(library\/)?|@.*/g, '')}`;
  return {
    message: `No node could pull ${reference}, and the copy on ${name} is not known to be newer than the version that runs. The containers were not changed.`,
    remedy: `Apply again when the registry answers. If a login has expired, type on ${name}: podman login --authfile /root/.docker/config.json ${reference.split('/')[0]}\nTo use that copy anyway, write image: ${own} in compose.yaml, and type on ${name}: podman tag ${reference} ${own} || docker tag ${reference} ${own}`,
  };
};

const lacksRoom = ({ name }: Host, { reference }: PinnedImage, place: Place | undefined): Diagnostic =>
  fault('apply/no-room-for-image', {
    ...{ host: name, place },
    message: `${name} has no room for the image ${reference}: 512 MiB have to stay free. The containers were not changed.`,
    remedy: `Free some room, and apply again. To see what uses it, type on ${name}: df -h /var/lib/containers /var/tmp; podman system df`,
  });

/** Only one node may have the image that it begins with, so each gets its turn. @returns the node that has built it */
const buildOnOne = async (
  hosts: readonly Host[],
  { pin, reference }: PinnedImage,
  { archive }: Build,
  { signal, onLine, place }: Pick<StepContext, 'signal' | 'onLine'> & { readonly place: Place | undefined },
): Promise<Host | Diagnostic> => {
  const attempts: string[] = [];
  try {
    for (const host of hosts) {
      onLine(`${host.name} builds ${reference}`);
      const input = archive();
      const { exitCode, stdout, stderr } = await host.run(withTimeout(script(program, 'build', pin), longestMs), {
        signal,
        input,
        onLine,
      });
      if (exitCode === 0) return host;
      if (exitCode === noRoom) return lacksRoom(host, { pin, reference }, place);
      attempts.push(
        ...[stdout, stderr].flatMap((text) =>
          text
            .trim()
            .split('\n')
            .slice(-6)
            .map((line) => `${host.name}: ${line}`),
        ),
      );
      if (!/creating build container/.test(stderr)) break;
    }
  } catch (error) {
    if (!(error instanceof BadText)) throw error;
    attempts.push(`It ${error.message}. ${error.remedy}`);
  }
  return fault('apply/not-built', {
    ...{ place, detail: attempts.join('\n') },
    message: `The image ${reference} could not be built. The containers were not changed.`,
    remedy: 'Correct its Dockerfile. To try that on this machine: docker compose build',
  });
};
