/** Judges what was measured before the fault: the client has to get the page steadily, and with new entries. */
import type { ServiceConfig } from '../../config/cluster-config.ts';
import type { Analysis } from './analyse.ts';
import { type EntryWriter, entryPageOf } from './entries.ts';

/** Why the drill is refused. */
export interface Unfit {
  readonly code: string;
  readonly message: string;
  readonly remedy?: string;
}

/** @param nodeHeader the response header with the node that served */
export const judgePeace = (
  { requests, servedBefore, servedAfter, moves }: Analysis,
  holder: string,
  nodeHeader: string,
): Unfit | undefined => {
  if ((requests.failedBy['wrong-body'] ?? 0) > 0) {
    const message = `${holder} serves another page than the one in the site's folder.`;
    return { code: 'drill/page-not-as-in-file', message, remedy: 'Apply the site first: `relais apply`.' };
  }
  if (requests.failed > 0) {
    const message = `${requests.failed} of ${requests.sent} requests failed even before the fault.`;
    return { code: 'drill/not-steady', message };
  }
  if (servedBefore === holder && moves.length === 0) return undefined;
  if (servedAfter === undefined) {
    const message = 'The answers do not name the node that served them.';
    const remedy = `Add the header ${nodeHeader} with the name of the node. In a haproxy.cfg: http-after-response set-header ${nodeHeader} "%[hostname]"`;
    return { code: 'drill/unnamed-node', message, remedy };
  }
  return { code: 'drill/not-steady', message: `${servedAfter} serves the page, but the address is on ${holder}.` };
};

/** How long a page may take to show a new entry. */
export const shownWithinMs = 10_000;

/** The page has to show its entries while there is no fault. */
export const judgeEntries = async (
  entries: EntryWriter,
  service: ServiceConfig,
  signal: AbortSignal,
): Promise<Unfit | undefined> => {
  const missing = await entries.findMissing(shownWithinMs, signal);
  if (missing.length === 0 && entries.acknowledged.length > 0) return undefined;
  const { page, drill } = entryPageOf(service) ?? {};
  const what = entries.acknowledged.length === 0 ? 'accepts no entry' : 'does not show new entries';
  const remedy = `relais sends a form with ${drill?.form}TEXT to this page, and then expects TEXT on it. Correct drill: of ${page?.site}.`;
  return { code: 'drill/entries-not-shown', message: `${page?.site}${page?.path} ${what}.`, remedy };
};
