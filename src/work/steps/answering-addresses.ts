/** Finds addresses that had a page before an apply, and have none after it. */

import type { PageQuery } from '../../config/pages.ts';
import { isServedStatus } from '../../config/pages.ts';
import { type Diagnostic, fault } from '../../diagnostic/diagnostic.ts';
import type { Step } from '../../plan/step.ts';
import type { PageAnswer } from '../status/cluster-status.ts';

type AskPage = (query: PageQuery) => Promise<PageAnswer>;

/** Returns the addresses of the plan that have a page now. The request has no name of a site. */
export const answeringAddresses = async (steps: readonly Step[], askPage: AskPage): Promise<readonly string[]> => {
  const addresses = steps.flatMap(({ action }) => (action.kind === 'settle' ? (action.addresses ?? []) : []));
  const asked = await Promise.all(addresses.map(async (ip) => ({ ip, answer: await askPage(rootOf(ip)) })));
  return asked.filter(({ answer }) => hasPage(answer)).map(({ ip }) => ip);
};

/** @param addresses those that had a page before */
export const silentAddresses = async (
  addresses: readonly string[],
  askPage: AskPage,
): Promise<readonly Diagnostic[]> => {
  const asked = await Promise.all(addresses.map(async (ip) => ({ ip, answer: await askPage(rootOf(ip)) })));
  return asked.flatMap(({ ip, answer }) => (hasPage(answer) ? [] : [pageGone(ip, answer)]));
};

const rootOf = (ip: string): PageQuery => ({ ip, port: 80, site: ip, path: '/' });

const hasPage = (answer: PageAnswer): boolean => answer.kind === 'answered' && isServedStatus(answer.status);

const pageGone = (ip: string, answer: PageAnswer): Diagnostic =>
  fault('apply/page-gone', {
    message: `${ip} gave a page before this apply and does not any more: ${answer.kind === 'failed' ? answer.reason : `HTTP ${answer.status}`}.`,
    remedy: 'See what this apply removed: relais history show 1. To have it back: relais rollback.',
  });
