/** Two nodes that write, move, lose their power and return in any order: each acknowledged entry is on the site, or is named with what enters it. */
import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { type Chance, chanceOf } from '../../../scripts/soak/random.ts';
import { installDatabases, reboot } from '../../../test/support/database-programs.ts';

const nodes = ['one', 'two'] as const;
type Node = (typeof nodes)[number];
const otherOf = (node: Node): Node => (node === 'one' ? 'two' : 'one');

let root = '';
const live = (): string => path.join(root, 'www');
const snapshots = (on: Node, of: Node): string => path.join(root, on, 'state/databases', of);

/** The folder has the same path on both nodes. */
const inFolderOf = <T>(node: Node, work: () => T): T => {
  renameSync(path.join(root, node, 'www'), live());
  try {
    return work();
  } finally {
    renameSync(live(), path.join(root, node, 'www'));
  }
};

const run = (node: Node, ...words: readonly string[]): void =>
  inFolderOf(node, () => {
    const env = { ...process.env, STATE_DIRECTORY: path.join(root, node, 'state') };
    const program = path.join(root, node, 'databases');
    const { status, stderr } = spawnSync(program, [...words, live()], { env, encoding: 'utf8' });
    expect(status, stderr).toBe(0);
  });

const sql = (node: Node, statement: string): string =>
  inFolderOf(node, () =>
    execFileSync('sqlite3', [path.join(live(), 'book.db')], { input: statement, encoding: 'utf8', stdio: 'pipe' }),
  );

beforeEach(() => {
  root = mkdtempSync(path.join(tmpdir(), 'relais-two-nodes-'));
  for (const node of nodes) {
    mkdirSync(path.join(root, node, 'www/.stfolder'), { recursive: true });
    mkdirSync(snapshots(node, node), { recursive: true });
    installDatabases(root, node);
  }
});
afterEach(() => rmSync(root, { recursive: true }));

/** This machine has the first of these addresses. */
const [served, elsewhere] = ['127.0.0.1', '203.0.113.1'];

class Cluster {
  readonly done: string[] = [];
  readonly acknowledged: number[] = [];
  readonly #up = new Set<Node>(nodes);
  #holder: Node | undefined = 'one';
  #next = 1;

  play(chance: Chance): void {
    const steps = {
      write: () => this.write(this.#holder),
      look: () => this.look(chance.pick(nodes)),
      send: () => this.send(chance.pick(nodes)),
      move: () => this.move(),
      cut: () => this.cut(chance.next() < 0.4 ? nodes : [chance.pick(nodes)]),
      boot: () => this.boot(chance.pick(nodes)),
    };
    const weights = { write: 5, look: 4, send: 3, move: 1, cut: 2, boot: 4 };
    steps[chance.pick(Object.keys(steps) as (keyof typeof steps)[], (name) => weights[name])]();
  }

  /** All is well again, visitors write once more, and an admin types what status says. Returns the entries that are not there once. */
  settle(): readonly number[] {
    for (const node of nodes) this.boot(node);
    for (let turn = 0; turn < 4; turn += 1) {
      if (turn < 2) this.write(this.#holder);
      for (const node of nodes) {
        this.look(node);
        this.send(node);
      }
    }
    const holder = this.#holder ?? 'one';
    for (const list of nodes.map((node) => path.join(snapshots(holder, node), 'entries'))) {
      for (const name of existsSync(list) ? readdirSync(list) : [])
        sql(holder, readFileSync(path.join(list, name), 'utf8'));
    }
    const there = sql(holder, 'select n from entries').split('\n').map(Number);
    return this.acknowledged.filter((number) => there.filter((each) => each === number).length !== 1);
  }

  write(node: Node | undefined): void {
    if (node === undefined) return;
    this.done.push(`${node} gets ${this.#next}`);
    const table = 'create table if not exists entries (id integer primary key, n integer)';
    try {
      sql(node, `${table}; insert into entries (n) values (${this.#next})`);
      this.acknowledged.push(this.#next);
    } catch (error) {
      if (!/locked/.test(String(error))) throw error;
    }
    this.#next += 1;
  }

  look(node: Node): void {
    if (!this.#up.has(node)) return;
    this.done.push(`${node} looks`);
    run(node, 'look', node === this.#holder ? served : elsewhere);
  }

  /** What Syncthing does. */
  send(from: Node): void {
    if (this.#up.size < 2) return;
    this.done.push(`${from} sends`);
    rmSync(snapshots(otherOf(from), from), { recursive: true, force: true });
    cpSync(snapshots(from, from), snapshots(otherOf(from), from), { recursive: true, preserveTimestamps: true });
  }

  move(): void {
    const from = this.#holder;
    if (from === undefined || this.#up.size < 2) return;
    const to = otherOf(from);
    this.done.push(`from ${from} to ${to}:`);
    for (const what of ['take', 'last']) {
      run(from, what);
      this.send(from);
    }
    run(to, 'place');
    this.write(to);
    // A request that was under way.
    this.write(from);
    run(from, 'left');
    this.#holder = to;
  }

  cut(lost: readonly Node[]): void {
    this.done.push(`${lost.join(' and ')} without power`);
    for (const node of lost) this.#up.delete(node);
    if (this.#holder !== undefined && !this.#up.has(this.#holder)) this.#serve([...this.#up][0]);
  }

  boot(node: Node): void {
    if (this.#up.has(node)) return;
    this.done.push(`${node} boots`);
    reboot(root, node);
    this.#up.add(node);
    if (this.#holder === undefined) this.#serve(node);
  }

  #serve(node: Node | undefined): void {
    this.#holder = node;
    if (node !== undefined) run(node, 'place');
  }
}

describe.skipIf(spawnSync('sqlite3', ['--version']).status !== 0)('two nodes lose no entry', () => {
  it.each([3, 5, 6, 7])('in the order of seed %i', { timeout: 300_000 }, (seed) => {
    const cluster = new Cluster();
    const chance = chanceOf(seed);
    for (let step = 0; step < 14; step += 1) cluster.play(chance);
    expect(cluster.settle(), cluster.done.join(', ')).toEqual([]);
  });
});
