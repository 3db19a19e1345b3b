/**
 * Runs `relais web` for the demo, and ends it when the demo's lab is removed: node scripts/demo-page.ts LAB FILE
 * The first line of its output is the address of the page.
 */
import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { clientKeyPath } from '../src/extras/lab/lab-folder.ts';

const [lab = '', file = ''] = process.argv.slice(2);

/** A new lab of the same name has another key. */
const readKey = (): string | undefined => {
  try {
    return readFileSync(`${clientKeyPath(lab)}.pub`, 'utf8');
  } catch {
    return undefined;
  }
};

const key = readKey();
const web = spawn(path.join(import.meta.dirname, '..', 'bin', 'relais'), ['web', file], { stdio: 'inherit' });
const timer = setInterval(() => {
  if (key === undefined || readKey() !== key) web.kill('SIGTERM');
}, 1000);
web.on('close', () => clearInterval(timer));
