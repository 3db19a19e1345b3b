/** Runs a story in Python on nodes with real servers of Valkey or Redis: see valkey_nodes.py. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { execa } from 'execa';
import { needPackage } from '../../src/extras/lab/choose-engine.ts';
import { copyOptions } from '../../src/subjects/valkey/link.ts';
import { putProgram } from './put-program.ts';

const subjects = path.join(import.meta.dirname, '../../src/subjects');

const pathOf = (program: string): string =>
  spawnSync('sh', ['-c', 'command -v "$1"', 'sh', program], { encoding: 'utf8' }).stdout.trim();

/** As on a node: another Python does not find Debian's packages. */
const python = '/usr/bin/python3';

const hasHiredis = (): boolean => spawnSync(python, ['-c', 'import hiredis']).status === 0;

/** Only root can install a server. */
export const canRunValkey =
  process.getuid?.() === 0 || (`${pathOf('valkey-server')}${pathOf('redis-check-rdb')}` !== '' && hasHiredis());

/** Debian's redis-server is a link to a program of redis-tools, which starts no service on this machine. */
export const installValkey = async (): Promise<void> => {
  await needPackage('python3', 'python3', () => {});
  if (!hasHiredis()) await needPackage('python3-hiredis', 'python3-hiredis', () => {});
  if (pathOf('valkey-server') === '') await needPackage('redis-check-rdb', 'redis-tools', () => {});
};

/** @returns what the story has printed with `report` */
export const tellStory = async (story: string): Promise<unknown> => {
  const folder = mkdtempSync(path.join(tmpdir(), 'relais-valkey-'));
  const bin = path.join(folder, 'bin');
  mkdirSync(bin);
  if (pathOf('valkey-server') === '') symlinkSync(pathOf('redis-check-rdb'), path.join(bin, 'redis-server'));
  putProgram(path.join(bin, 'set-aside'), `#!/bin/sh\nexec perl '${subjects}/set-aside/set-aside.pl' "$@"\n`);
  const env = {
    PATH: `${bin}:${process.env.PATH}`,
    PYTHONPATH: `${subjects}/../node:${import.meta.dirname}`,
    TEST_FOLDER: folder,
    COPY_OPTIONS: copyOptions,
    SET_ASIDE: path.join(bin, 'set-aside'),
    RELAIS_SET_ASIDE: path.join(folder, 'set-aside'),
  };
  try {
    const input = `from valkey_nodes import *\n${story}`;
    return JSON.parse((await execa(python, ['-B', '-'], { input, env, timeout: 150_000 })).stdout);
  } finally {
    rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
  }
};
