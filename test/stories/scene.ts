/** A site in its lab, with its admin and its visitors: all that an event works with. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as pass } from 'node:timers/promises';
import { expect } from 'vitest';
import type { Lab } from '../../src/extras/lab/lab.ts';
import { bytesOf } from '../../src/formats/bytes-as-text.ts';
import { adminOf } from '../real/admin.ts';
import type { Probe } from '../support/probes/probe.ts';
import { startVisitors, type Visitors } from '../support/probes/visitors.ts';
import { resolveName } from '../support/probes/work/delegated-name.ts';
import type { Outage, Report } from '../support/probes/work/judge-work.ts';
import { listen } from '../support/probes/work/listener.ts';
import { holdersOf, movingAddress } from '../support/probes/work/served.ts';
import { type Look, siteName, type WatchedSite } from '../support/probes/work/work-probe.ts';
import { lookUntil } from './look-until.ts';
import { type Network, nodes, type Site, type Version } from './site.ts';

/** These only end a wait for something that will not come. */
export const limitMs = 300_000;
const copyLimitMs = 60_000;

/** Copying all that they write takes a good part of a processor, which the events need. */
const writeEveryMs = 1000;

/**
 * On a server, pam_systemd puts a login into user.slice, which weighs as much as all services together. Lab hosts lack it, so on a busy machine the
 * queries of `status` would get the share of one service among some ten that have work. Only for the story's own looks: on one core, the polling
 * of `relais move` would leave Pacemaker too little.
 */
const weighLogins = 'systemctl set-property --runtime ssh.service CPUWeight="$1"';

export const folderOf = ({ name }: Site): string => path.join(tmpdir(), `relais-${name}`);

export class Scene implements WatchedSite {
  readonly site: Site;
  readonly network: Network;
  readonly lab: Lab;
  /** The admin works in the folder of the cluster's name, as `relais restore` makes it. */
  readonly folder: string;
  readonly admin: ReturnType<typeof adminOf>;
  readonly reports: Report[] = [];
  readonly outages: Outage[] = [];
  /** The machines that have the site, and where visitors go. Events change these three. */
  nodes: readonly string[] = nodes;
  addresses: readonly string[];
  version: Version = '1';
  readonly #writers: { readonly probe: Probe; readonly visitors: Visitors }[] = [];
  readonly #looks: { readonly name: string; readonly look: Look }[] = [];
  #stopListening: (() => void) | undefined;
  #resolving: NodeJS.Timeout | undefined;

  constructor(site: Site, network: Network, lab: Lab) {
    [this.site, this.network, this.lab] = [site, network, lab];
    this.folder = path.join(folderOf(site), site.name);
    this.addresses = network.addresses.slice(0, site.services.length);
    this.admin = adminOf(
      () => lab,
      () => this.folder,
    );
  }

  get isCluster(): boolean {
    return this.nodes.length > 1;
  }

  get visitors(): readonly Visitors[] {
    return [...new Set(this.#writers.map(({ visitors }) => visitors))];
  }

  /** Before the site's first job may run. */
  async listen(): Promise<void> {
    this.#stopListening = await listen(this.network.gateway, this.reports);
  }

  /** After both name servers were silent, Unbound avoids one or both for up to 15 minutes: docs/two-places.md */
  async #renewResolver(): Promise<void> {
    if (this.lab.sites?.delegation !== undefined) await this.admin.on('client', 'systemctl restart unbound');
  }

  /** Visitors keep the last address while the name leads nowhere. */
  async #resolve(): Promise<void> {
    const found = await resolveName(this.lab);
    if (found !== undefined) this.addresses = [found];
  }

  async close(): Promise<void> {
    await Promise.all(this.visitors.map((visitors) => visitors.pause()));
    this.#stopListening?.();
    clearInterval(this.#resolving);
  }

  /** Types `relais lab WORD…` for this lab. */
  async inLab(verb: string, ...words: readonly string[]): Promise<string> {
    return await this.admin.relais('lab', verb, '--name', this.lab.name, ...words);
  }

  /** Returns when the hosts accept logins. */
  async powerOn(...hosts: readonly string[]): Promise<void> {
    await this.inLab('power', 'on', ...hosts);
  }

  /** The node that has the main address, and the other one. */
  async roles(): Promise<{ readonly active: string; readonly spare: string }> {
    const [active = '', ...more] = await holdersOf(this, this.addresses[0] ?? '');
    expect([active === '', more], 'one node has the address').toEqual([false, []]);
    return { active, spare: this.nodes.find((node) => node !== active) ?? '' };
  }

  async welcomeVisitors(): Promise<void> {
    if (this.#writers.length > 0) return;
    await this.#renewResolver();
    if (this.lab.sites?.delegation !== undefined) this.#resolving = setInterval(() => void this.#resolve(), 500);
    const scene = this;
    for (const [at, probes] of this.site.services.entries()) {
      const place = {
        lab: this.lab,
        site: siteName,
        get nodes() {
          return scene.nodes;
        },
        get ip() {
          return scene.addresses[at] ?? '';
        },
      };
      const visitors = await startVisitors(place, probes, this.site.writeEveryMs ?? writeEveryMs);
      this.#writers.push(...probes.map((probe) => ({ probe, visitors })));
    }
    this.#looks.push(...this.site.work.map(({ name, watch }) => ({ name, look: watch(this) })));
  }

  /** Waits until each probe has stored so many more values. */
  async untilStored(count: number): Promise<void> {
    const sinceMs = Date.now();
    for (;;) {
      const refused = this.#writers.flatMap(({ probe, visitors }) => {
        const stored = visitors.writes(probe).filter(({ acknowledged, sentMs }) => acknowledged && sentMs >= sinceMs);
        return stored.length < count ? [`${probe.name} (${visitors.lastError(probe)})`] : [];
      });
      if (refused.length === 0) return;
      if (Date.now() > sinceMs + limitMs) throw new Error(`Visitors can't store ${refused.join(', ')}.`);
      await pass(200);
    }
  }

  /** Planned work: visitors may wait, but each gets an answer, and finds what was stored before. */
  async unnoticed(work: () => Promise<unknown>): Promise<void> {
    await this.untilStored(2);
    const sinceMs = Date.now();
    await work();
    await this.untilStored(2);
    await this.expectAllServed(sinceMs);
  }

  /** Each request since then has got its acknowledgement. Waits for those that are still open. */
  async expectAllServed(sinceMs: number): Promise<void> {
    const each = await Promise.all(this.#writers.map(({ probe, visitors }) => visitors.failures(probe, sinceMs)));
    const failures = each.flat().toSorted();
    if (failures.length > 0)
      throw new Error([`${failures.length} requests failed. The first ones:`, ...failures.slice(0, 12)].join('\n'));
  }

  /** Causes a fault after which the hosts may lack their last two seconds, except rows. */
  async fail(hosts: readonly string[], cause: () => Promise<unknown>): Promise<void> {
    await this.untilStored(4);
    await this.failNow(hosts, cause);
  }

  async failNow(hosts: readonly string[], cause: () => Promise<unknown>): Promise<void> {
    const fromMs = Date.now();
    const node = this.nodes.every((each) => hosts.includes(each)) ? 'all' : (hosts[0] ?? '');
    this.outages.push({ node, fromMs, untilMs: Number.POSITIVE_INFINITY });
    await cause();
    for (const visitors of this.visitors) visitors.noteCut(hosts, fromMs, Date.now());
  }

  /** After each event: visitors are served, `status` is GREEN and true, `plan` is empty, and no probe misses anything. */
  async expectAllWell(): Promise<void> {
    await this.untilStored(1);
    const resting = this.site.isCheckedAtRest ? this.visitors : [];
    await Promise.all(resting.map((visitors) => visitors.pause()));
    if (this.isCluster) {
      await Promise.all(this.nodes.map((node) => this.admin.tryOn(node, weighLogins, '1000')));
      await lookUntil(() => this.#expectGreen(), limitMs);
      await Promise.all(this.nodes.map((node) => this.admin.tryOn(node, weighLogins, '100')));
    }
    if (this.outages.some(({ node, untilMs }) => node === 'all' && untilMs > Date.now())) await this.#renewResolver();
    // One after the other: together they would take the processor from the replication that they wait for.
    await this.#expectAllData();
    await this.#expectAllWork();
    if (this.isCluster) await this.admin.relais('plan', '--detailed-exitcode');
    for (const outage of this.outages) outage.untilMs = Math.min(outage.untilMs, Date.now());
    for (const visitors of resting) visitors.resume();
  }

  async #expectAllData(): Promise<void> {
    const checked = await Promise.all(this.#writers.map(({ probe, visitors }) => visitors.check(probe, copyLimitMs)));
    const problems = checked.flatMap((each) => each.problems);
    if (problems.length > 0) throw new Error(problems.join('\n'));
  }

  /** No look is cut short: that of WordPress reads one more article after each event. */
  async #expectAllWork(): Promise<void> {
    for (const { name, look } of this.#looks)
      await lookUntil(async () => expect(await look(), name).toEqual([]), copyLimitMs, 1);
  }

  async #expectGreen(): Promise<void> {
    const status = await this.admin.status();
    const problems = status.findings.filter(({ severity }) => severity !== 'note');
    const isExcused =
      this.outages.length > 0 && problems.length > 0 && problems.every((each) => this.site.mayReport?.(each));
    expect(status.verdict, status.findings.map(({ message }) => message).join('\n')).toBe(
      isExcused ? 'yellow' : 'green',
    );
    expect(status.nodes.map(({ name, state }) => [name, state])).toEqual(this.nodes.map((name) => [name, 'online']));
    for (const address of this.addresses) {
      const service = status.services.find((each) => each.address.split('/')[0] === movingAddress(this, address));
      expect(service?.holders, `who has ${address}`).toEqual(await holdersOf(this, address));
    }
  }
}

export const writeFiles = (folder: string, files: Readonly<Record<string, string>>): void => {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(path.dirname(path.join(folder, name)), { recursive: true });
    writeFileSync(path.join(folder, name), bytesOf(text));
  }
};
