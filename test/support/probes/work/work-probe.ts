/** A work probe stands for something that a site does: it runs a job, has a certificate, sends a notice. It looks from outside, never at relais's own record. */
import type { Lab } from '../../../../src/extras/lab/lab.ts';
import type { Outage, Report } from './judge-work.ts';

export interface WorkProbe {
  readonly name: string;
  /** Begins to watch. The result is called after each event, again and again until it finds no problem. */
  readonly watch: (site: WatchedSite) => Look;
}

/** @returns broken promises, in a sentence each @throws Error if it can't look */
export type Look = () => Promise<readonly string[]>;

/** The site as it should be now. The story changes it. */
export interface WatchedSite {
  readonly lab: Lab;
  readonly nodes: readonly string[];
  /** The addresses for visitors, the main one first. */
  readonly addresses: readonly string[];
  /** Of its pages and its worker. */
  readonly version: string;
  /** All that the site has told the listener. */
  readonly reports: readonly Report[];
  readonly outages: readonly Outage[];
}

/** The site with the pages of the probes. */
export const siteName = 'shop.test';
