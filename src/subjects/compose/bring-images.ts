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
  for (const host of hosts)
    await run(host, 'forget', pinsOf(service), definitionFile(service), ...images.map(({ pin }) => pin));
  for (const image of images) {
    const { pin, reference } = image;
    const ids = await Promise.all(hosts.map((host) => idOn(host, pin)));
    // The pin may get another image now.
    if (ids.some((each) => each === undefined || each !== ids[0]))
      for (const host of hosts) await host.run(command('rm', '-f', `${imagesFolder}/${posix.basename(pin)}.tar`));
    let [source, complaint] = [hosts[ids.findIndex(Boolean)], ''];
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
      if (source === undefined && (await run(host, ...ofDocker)).exitCode === 0) source = host;
    }
    // The registry comes first, because a tag that a node has may be old.
    for (const [verb, host] of (build?.when === 'always' ? [] : ['pull', 'find']).flatMap((each) =>
      hosts.map((one) => [each, one] as const),
    )) {
      if (source !== undefined) break;
      onLine(`${host.name} ${verb === 'pull' ? 'pulls' : 'looks for'} ${reference}`);
      const { exitCode, stderr } = await run(host, verb, reference, pin);
      if (exitCode === 0) source = host;
      complaint ||= stderr;
    }
    if (source === undefined && build !== undefined) {
      const built = await buildOnOne(hosts, image, build, { ...context, place: step.origin });
      if ('code' in built) return built;
      source = built;
    }
    if (source === undefined) return hosts[0] && failed(hosts[0], image, complaint);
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
      const { stderr } = await host.run(withTimeout(command('podman', 'load', '--quiet'), longestMs), {
        signal,
        input,
      });
      if (id === undefined || (await idOn(host, pin)) !== id) return failed(host, image, stderr);
    }
  }
  return undefined;
};

/** Only one node may have the image that it begins with, so each gets its turn. @returns the node that has built it */
const buildOnOne = async (
  hosts: readonly Host[],
  { pin, reference }: PinnedImage,
  { archive }: Build,
  { signal, onLine, place }: Pick<StepContext, 'signal' | 'onLine'> & { readonly place: Place | undefined },
): Promise<Host | Diagnostic> => {
  const said: string[] = [];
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
      said.push(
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
    said.push(`It ${error.message}.`);
  }
  return fault('apply/not-built', {
    ...{ place, detail: said.join('\n') },
    message: `The image ${reference} could not be built. The containers were not changed.`,
    remedy: 'Correct its Dockerfile. To try that on this machine: docker compose build',
  });
};
