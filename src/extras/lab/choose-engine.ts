/** Chooses the installed container engine. Installs podman if there is none. */

import type { Report } from '../../progress/progress.ts';
import { runStep } from '../../progress/run-step.ts';
import type { LabEngine } from './engine.ts';
import { docker } from './engines/docker.ts';
import { isBusy, lacksRunc, podman } from './engines/podman.ts';
import { type EngineKind, LabError } from './lab.ts';
import { lockInstalling } from './lab-lock.ts';
import { askTool, runTool } from './tool.ts';

const engines: Readonly<Record<EngineKind, () => Promise<LabEngine | string>>> = { podman, docker };

const kinds: readonly EngineKind[] = ['podman', 'docker'];

const opened = new Map<EngineKind, LabEngine>();

/** Opens each engine only once. */
const open = async (kind: EngineKind): Promise<LabEngine | string> => {
  const engine = opened.get(kind) ?? (await engines[kind]());
  if (typeof engine !== 'string') opened.set(kind, engine);
  return engine;
};

/** Prefers podman to docker. @throws LabError lab/not-root, lab/no-engine */
export const chooseEngine = async (report: Report, signal?: AbortSignal): Promise<LabEngine> => {
  needRoot();
  const reasons: string[] = [];
  for (const kind of kinds) {
    const engine = await open(kind);
    if (typeof engine !== 'string') return engine;
    reasons.push(engine);
  }
  await needPackage('podman', 'podman runc', report, signal);
  if ((await open('podman')) === lacksRunc) await needPackage('runc', 'runc', report, signal);
  const engine = await open('podman');
  if (typeof engine !== 'string') return engine;
  throw new LabError('lab/no-engine', {
    message: `No container engine works on this machine: ${[...new Set([...reasons, engine])].join('; ')}.`,
    remedy: 'Make sure that "podman info" works, or start the docker daemon. Then run the same command again.',
  });
};

/** Opens the engine of a lab. @throws LabError lab/no-engine */
export const openEngine = async (kind: EngineKind): Promise<LabEngine> => {
  needRoot();
  const engine = await open(kind);
  if (typeof engine !== 'string') return engine;
  throw new LabError('lab/no-engine', {
    message: `The lab needs ${kind}, but ${engine}.`,
    remedy: `Make sure that "${kind} info" works, then run the same command again.`,
  });
};

/** The engines that work on this machine. */
export const availableEngines = async (): Promise<readonly LabEngine[]> => {
  const all = await Promise.all(kinds.map((kind) => open(kind)));
  return all.filter((engine) => typeof engine !== 'string');
};

/** @throws LabError lab/not-root */
export const needRoot = (): void => {
  if (process.getuid?.() === 0) return;
  const words = process.argv.slice(2).join(' ');
  throw new LabError('lab/not-root', {
    message: 'A lab needs root, because it creates network interfaces and hosts with systemd.',
    remedy: `Type: sudo relais ${words}`,
  });
};

/** Installs a missing package. @throws LabError lab/program-missing without apt */
export const needPackage = async (
  program: string,
  packageName: string,
  report: Report,
  signal?: AbortSignal,
): Promise<void> => {
  // While another relais installs the package, its program may exist but be incomplete.
  const lock = await lockInstalling();
  try {
    await installIfMissing(program, packageName, report, signal);
  } finally {
    await lock.release();
  }
};

const installIfMissing = async (
  program: string,
  packageName: string,
  report: Report,
  signal: AbortSignal | undefined,
): Promise<void> => {
  if ((await askTool(['sh', '-c', 'command -v "$1"', 'relais', program])).exitCode === 0) return;
  // Waits for another apt, such as unattended-upgrades.
  const wait = ['-o', 'DPkg::Lock::Timeout=120'];
  const words = ['apt-get', ...wait, 'install', '-y', '--no-install-recommends', ...packageName.split(' ')];
  if ((await askTool(['apt-get', '--version'])).exitCode !== 0) {
    throw new LabError('lab/program-missing', {
      message: `${program} is not installed on this machine, and there is no apt to install it.`,
      remedy: `Install ${program}, then run the same command again.`,
    });
  }
  const title = `Install ${packageName} on this machine (apt-get install ${packageName})`;
  const env = { DEBIAN_FRONTEND: 'noninteractive' };
  await runStep(report, { id: `lab/install/${program}`, title }, async () => {
    if ((await askTool(words, { timeoutMs: 600_000, signal, env })).exitCode === 0) return;
    await runTool(['apt-get', 'update'], { timeoutMs: 300_000, signal, env });
    await runTool(words, { timeoutMs: 600_000, signal, env });
  });
};

/** @returns why labs do not work on this machine; undefined if they do */
export const realHostsImpossible = async (): Promise<string | undefined> => {
  if (process.getuid?.() !== 0) return 'real hosts need root';
  const reason = await podman();
  // No answer is no reason to leave tests out: they have to fail if it stays so.
  if (reason === isBusy) return undefined;
  if (typeof reason !== 'string' || typeof (await docker()) !== 'string') return undefined;
  const canInstall = (await askTool(['apt-get', '--version'])).exitCode === 0;
  return reason.includes('not installed') && canInstall ? undefined : `there is no container engine: ${reason}`;
};
