/** Sites that could not serve on a node to which their visitors may move. */

import type { ClusterConfig } from '../../config/cluster-config.ts';
import { pageOf, serversOf } from '../../config/servers.ts';
import type { SiteConfig } from '../../config/site-config.ts';
import { countText } from '../../diagnostic/count-text.ts';
import { type Diagnostic, warning } from '../../diagnostic/diagnostic.ts';
import type { Find } from '../../work/status/judged.ts';
import type { AnswerOnNode } from './answers-fact.ts';

/**
 * Pages that are there for visitors, and missing, forbidden or grossly different on another node. With 403 or 404, the health check of that node fails,
 * too, and this names the page. Server errors have their own finding.
 */
export const missingElsewhere: Find = ({ config, answers }, { services, nodes, unapplied }) =>
  serversOf(config).flatMap(({ services: served }) =>
    served.flatMap((service) => {
      const carrier = services.find(({ name }) => name === service.name)?.carriers[0];
      const answerOn = (node: string | undefined, page: string): AnswerOnNode | undefined => {
        const answer = node === undefined ? undefined : answers.get(node);
        return answer?.kind === 'reached' ? answer.pageAnswers?.get(page) : undefined;
      };
      return (service.server?.sites ?? []).flatMap((site): readonly Diagnostic[] => {
        const page = pageOf(service, site);
        const here = answerOn(carrier, page);
        if (unapplied.sites.has(site.serverName) || here === undefined || !isPage(here)) return [];
        return nodes.flatMap(({ name, state }): readonly Diagnostic[] => {
          const there = answerOn(name, page);
          if (name === carrier || state !== 'online' || there === undefined) return [];
          const about = {
            host: name,
            place: site.place,
            remedy: `Compare the files and settings of the site on both nodes. To see the answer, type on ${name}: curl -ki --connect-to ::127.0.0.1: ${page}`,
          };
          const told = (other: string, own: string | number, what: string): string =>
            `${site.serverName} answers with ${other} on ${name}, and with ${own} on ${carrier}, where its visitors are. If ${carrier} fails, they get ${what}.`;
          if (isMissing(there.status)) {
            const message = told(`HTTP ${there.status}`, here.status, 'this error');
            return [warning('status/page-missing-elsewhere', { ...about, message })];
          }
          const refusal = here.refusedBy?.[name];
          if (refusal !== undefined) {
            const other = refusal === 0 ? 'no connection' : `HTTP ${refusal}`;
            return [
              warning('status/page-refused-elsewhere', {
                ...about,
                message: `Asked from another machine, ${told(other, here.status, 'that error')}`,
                remedy: `Compare the access rules of the site and the firewalls of both nodes. To see the answer, type on ${carrier}: curl -kiL --connect-to ::${addressOf(config, name)}: ${page}`,
              }),
            ];
          }
          if (!isPage(there) || hasPagesPerNode(site) || !differsGrossly(here, there)) return [];
          const message = told(describe(there), describe(here), 'that other page');
          return [warning('status/page-differs', { ...about, message })];
        });
      });
    }),
  );

const addressOf = ({ nodes }: ClusterConfig, node: string): string => {
  const address = nodes.find(({ name }) => name === node)?.address ?? node;
  return address.includes(':') ? `[${address}]` : address;
};

const isPage = ({ status }: AnswerOnNode): boolean => status > 0 && status < 400;

/** 401 asks for a password. */
const isMissing = (status: number): boolean => status >= 400 && status < 500 && status !== 401;

const isRedirect = ({ status }: AnswerOnNode): boolean => status >= 300;

const hasPagesPerNode = ({ roots }: SiteConfig): boolean => new Set(roots.values()).size > 1;

/** Such as the list of an empty folder, Debian's default page or the way to an installer. Times and random teasers change far less. */
const differsGrossly = (one: AnswerOnNode, other: AnswerOnNode): boolean => {
  if (isRedirect(one) || isRedirect(other)) return isRedirect(one) !== isRedirect(other);
  if (one.bytes === undefined || other.bytes === undefined) return false;
  return Math.max(one.bytes, other.bytes) > 3 * Math.min(one.bytes, other.bytes) + 300;
};

const describe = (answer: AnswerOnNode): string => {
  if (isRedirect(answer)) return 'a redirect';
  return answer.bytes === undefined ? 'a page' : `a page of ${countText(answer.bytes)} bytes`;
};
