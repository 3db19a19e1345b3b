/** Requests a page from this machine, as a visitor does. Headers of the answer name the node and the site. */

import type { ClusterConfig } from '../config/cluster-config.ts';
import { type PageQuery, pagesOf } from '../config/pages.ts';
import { servedByHeader, servedSiteHeader } from '../config/site-names.ts';
import { askPage } from '../hosts/ask-page.ts';
import type { PageAnswer } from '../work/status/cluster-status.ts';

export type PageAsker = (query: PageQuery) => Promise<PageAnswer>;

/** Follows a redirect from http to https of the same site. @param timeoutMs limit for each page */
export const pageAsker = (timeoutMs = 3000): PageAsker => {
  const headers = { nodeHeader: servedByHeader, siteHeader: servedSiteHeader };
  const ask = ({ connectMs = 0, doors, ...query }: PageQuery) =>
    firstHeard(
      (doors ?? [query.ip]).map((ip) =>
        askPage({ ...query, ...headers, ip, timeoutMs: Math.max(timeoutMs, connectMs) }),
      ),
    );
  return async (query) => {
    const first = await ask(query);
    const secured = first.kind === 'answered' ? securedPage(query, first.location) : undefined;
    const found = secured === undefined ? first : await ask(secured);
    if (found.kind === 'failed') return found;
    const { location: _, ...answer } = found;
    return answer;
  };
};

/** A node that is off or boots is silent or refuses, which the other one makes up for. A connection that breaks is a failure. */
const firstHeard = (asking: readonly ReturnType<typeof askPage>[]): ReturnType<typeof askPage> =>
  new Promise((resolve) => {
    let left = asking.length;
    for (const each of asking)
      void each.then((answer) => {
        left -= 1;
        const isAway = answer.kind === 'failed' && (answer.heard === undefined || answer.reason.endsWith('refused'));
        if (!isAway || left === 0) resolve(answer);
      });
  });

/** The https page that a redirect of the same site points to. */
const securedPage = (query: PageQuery, location = ''): PageQuery | undefined => {
  const to = query.scheme === undefined && URL.canParse(location) ? new URL(location) : undefined;
  if (to?.protocol !== 'https:' || to.hostname !== query.site.toLowerCase()) return undefined;
  return {
    ...query,
    scheme: 'https',
    port: to.port === '' ? 443 : Number(to.port),
    path: `${to.pathname}${to.search}`,
  };
};

/** Requests all pages immediately. Later questions get these answers, however long they would wait. */
export const pagesBegun = ({ services }: ClusterConfig): PageAsker => {
  const ask = pageAsker();
  const nameOf = (page: PageQuery): string => JSON.stringify({ ...page, answerMs: undefined });
  const begun = new Map(services.flatMap(pagesOf).map((page) => [nameOf(page), ask({ ...page, answerMs: 10_000 })]));
  return (page) => begun.get(nameOf(page)) ?? ask(page);
};
