/** Runs Python with the modules of relais-visitors.service, and with lines of its log. */
import { spawnSync } from 'node:child_process';
import { expect } from 'vitest';

const head = `import json, os, random, socket, tempfile, time
from relais.visitors import sockets, unserved, watches
from relais.visitors.counts import Counts
from relais.visitors.history import History
from relais.visitors.logs import Log, read_line
from relais.visitors.programs import read_workers
from relais.visitors.queues import Queue
def nginx(status=200, method="GET", to="unix:/run/php/php-fpm.sock", took="0.020", refusal="-", path=""):
    total = "0.000" if took == "-" else took
    return f"n\\ta.test\\t{status}\\t{method}\\t{to}\\t{'-' if status == 499 else took}\\t{total}\\t{refusal}\\t{path and path + '/'}".encode()
def apache(status=200, by="proxy:unix:/run/php/php-fpm.sock|fcgi://localhost", ms=20, sizes="2 -", refusal="-"):
    return f"a\\ta.test\\t{status}\\tGET\\t{by}\\t{ms}\\t{sizes}\\t{refusal}\\t-".encode()
picture = nginx(to="-", took="-")
`;

/** @returns the value of `result` */
export const python = (text: string): unknown => {
  const options = { encoding: 'utf8' } as const;
  const { stdout, stderr } = spawnSync('python3', ['-B', '-c', `${head}${text}\nprint(json.dumps(result))`], options);
  expect(stderr).toBe('');
  return JSON.parse(stdout);
};
