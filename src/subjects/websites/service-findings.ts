/** Services as their visitors find them: who answers, and with what. */

import { errorLogOf, errorLogsOf } from '../../config/error-log.ts';
import { readyAttribute, serverClone, serverId, serverOf, serversOf } from '../../config/servers.ts';
import type { SiteConfig } from '../../config/site-config.ts';
import { type Diagnostic, fault, note, warning } from '../../diagnostic/diagnostic.ts';
import { awaitedToStart } from '../../work/status/findings/membership.ts';
import type { Find } from '../../work/status/judged.ts';
import { othersFirst } from '../../work/status/judged.ts';
import { viewOf as viewIn } from '../../work/status/observed.ts';
import { databasesIn } from '../database/database-status.ts';
import type { ServiceKind } from '../service-kind.ts';
import { describeConfigurationFault } from '../service-kind.ts';
import { crowdedSites } from '../visitors/findings.ts';

/** Nodes that are online and could not take the visitors: their part of the clone does not run, or its sites do not answer there. */
export const missingInstances: Find = (observed, judged) => {
  const { resources, nodes } = judged;
  if (awaitedToStart(observed, judged) !== undefined) return [];
  const { config } = observed;
  const clones = serversOf(config).map(serverClone);
  return resources
    .filter(
      ({ within = '', active, trouble }) => clones.includes(within) && active.length > 0 && trouble !== 'disabled',
    )
    .flatMap(({ id, active }) =>
      nodes
        .filter(({ name, state }) => state === 'online' && !active.some(({ node }) => node === name))
        .map(({ name }) =>
          warning('status/instance-missing', {
            host: name,
            message: `${id} does not run on ${name}, so ${name} cannot take over.`,
            remedy:
              'Wait a minute if it has just booted. Otherwise solve the other problems that are reported for this node, then: `relais apply`',
          }),
        ),
    );
};

/** The unit agent says so in a node attribute, and Pacemaker takes all for well. */
export const silentInstances: Find = ({ config, answers }, judged) => {
  const { viewOf: node, resources } = judged;
  const nodes = (node === undefined ? undefined : viewIn(answers.get(node)))?.nodes ?? [];
  return serversOf(config).flatMap((server) => {
    const { kind, unit, services } = server;
    const what = kind.unit === '' ? serverId({ unit }) : kind.title;
    const active = resources.find(({ id }) => id === serverId(server))?.active ?? [];
    const sites = services.flatMap(({ server }) => server?.sites ?? []);
    const hasDatabase = config.services.some(
      (one) => one.databases !== undefined && services.some(({ name }) => name === one.name),
    );
    const judge = (host: string): readonly Diagnostic[] => {
      const answer = answers.get(host);
      const databases = (hasDatabase ? databasesIn(judged) : []).flatMap((each) => each.nodes);
      const cause = blameForPages(
        databases.flatMap(({ node, state }) => (node === host ? state : [])),
        answer?.kind === 'reached' ? [...(answer.pageAnswers?.values() ?? [])].map(({ status }) => status) : [],
      );
      if (cause === 'database') return [];
      const log = kind.unit === '' ? `journalctl -u ${unit}` : readLog(errorLogsOf(kind, sites));
      return [
        cause === 'perhaps a write'
          ? note('status/spare-unproven', {
              host,
              message: `A page of ${what} gives HTTP 500 on ${host}, where PostgreSQL only reads. So nothing shows that ${host} could serve it.`,
              remedy: `If that page writes, name one that only reads, at its site: expect: { path: /PAGE }. To see the reason, type on ${host}: ${log}`,
            })
          : warning('status/instance-silent', {
              host,
              message: `${what} runs on ${host}, but does not answer as expected. Visitors are sent to another node if one answers.`,
              remedy: `To see the reason, type on ${host}: ${log}. When it answers again, ${host} is used again by itself.`,
            }),
      ];
    };
    return nodes
      .filter(
        ({ name, attributes }) =>
          attributes.get(readyAttribute(server)) === '0' && active.some((each) => each.node === name),
      )
      .flatMap(({ name }) => judge(name));
  });
};

/** For a node whose pages fail. A database has its own finding. 502 and 503 mean that a program is not there. */
export const blameForPages = (
  databaseStates: readonly string[],
  statuses: readonly number[],
): 'database' | 'perhaps a write' | 'server' => {
  if (databaseStates.some((state) => state !== 'ready' && state !== 'standby')) return 'database';
  if (!databaseStates.includes('standby') || statuses.some((each) => each === 502 || each === 503)) return 'server';
  return statuses.includes(500) ? 'perhaps a write' : 'database';
};

/** A file is read; what keeps its log in the journal names the command itself. */
const readLog = (log: string): string => (log.startsWith('/') ? `tail ${log}` : log);

/** Checks the pages that a visitor gets at the address. */
export const pages: Find = ({ config, answers }, { services, nodes, viewOf, unapplied }) =>
  services.flatMap(({ name, holders, carriers, moreAddresses, pages: asked }) =>
    asked.flatMap(({ address, site, answer }): readonly Diagnostic[] => {
      if (unapplied.sites.has(site) || crowdedSites({ config, answers }, carriers).includes(site)) return [];
      const service = config.services.find((one) => one.name === name);
      const sites = service?.server?.sites ?? [];
      const kind = service && serverOf(service)?.kind;
      const ofFile = sites.find(({ serverName }) => serverName === site);
      const place = (ofFile ?? service)?.place;
      const log = logOf(kind, ofFile);
      if (answer.kind === 'failed') {
        // That nobody has the address, or one that is lost and not switched off yet, is reported already; no page is no news then.
        const isLost = (name: string): boolean => nodes.find((node) => node.name === name)?.state === 'unclean';
        if (viewOf === undefined || (carriers.length === 0 && holders.every(isLost))) return [];
        if (moreAddresses.some((each) => each.address === address && each.carriers.length === 0)) return [];
        const message = `${site} at ${address} does not answer: ${answer.reason} (requested from ${answer.askedFrom}).`;
        return [fault('status/no-page', { place, message, remedy: `${othersFirst}${whereToLook(log, carriers[0])}` })];
      }
      // 401 asks for a password. A program that has no sites of relais's may know no page by that name, as its own check allows.
      const isMeant = answer.status === 401 || answer.status === ofFile?.expect?.status;
      if (!isMeant && answer.status >= (sites.length === 0 ? 500 : 400)) {
        const message = `${site} at ${address} answers with an error, HTTP ${answer.status}${answer.node === undefined ? '' : ` (${answer.node})`}.`;
        return [fault('status/error-page', { place, message, remedy: whereToLook(log, answer.node ?? carriers[0]) })];
      }
      // Headers of a configuration of the admin's own may take the place of relais's.
      if (answer.node === undefined && (sites.length === 0 || ofFile?.conf !== undefined)) return [];
      if (answer.node === undefined) {
        const message = `${site} at ${address} answers, but not with the server that relais has configured.`;
        const remedy =
          'To restore the configuration of the site: `relais apply`. If that does not help, check whether another machine has the address.';
        return [fault('status/unknown-server', { place, message, remedy })];
      }
      if (answer.servedSite !== undefined && answer.servedSite !== site) {
        const message = `${site} at ${address} shows the page of ${answer.servedSite} (${answer.node}), because ${kind?.title ?? 'the server'} there has no configuration for ${site}.`;
        const remedy = `To restore it: \`relais apply\``;
        return [fault('status/other-site', { place, message, remedy })];
      }
      if (carriers.length !== 1 || carriers[0] === answer.node) return [];
      const message = `${site} is answered by ${answer.node}, but the address is on ${carriers[0]}.`;
      const remedy =
        'It may have just moved, so check again. If this does not change, the neighbour table of this machine or of its router is outdated.';
      return [fault('status/served-elsewhere', { place, message, remedy })];
    }),
  );

const logOf = (kind: ServiceKind | undefined, site: SiteConfig | undefined): string => {
  if (site?.stack !== undefined) return `the log of its containers (relais logs ${site.stack})`;
  if (site?.once !== undefined) return `the log of its program (relais logs ${site.once})`;
  return kind === undefined ? 'its log' : errorLogOf(kind, site);
};

/** @param node who answered, as far as anybody knows. */
const whereToLook = (log: string, node: string | undefined): string =>
  node === undefined
    ? `No node has the address. Check ${log} on the node that gets it.`
    : `To see the reason, check ${log} on ${node}.`;

/** Pages that visitors get, but late, or empty. */
export const poorPages: Find = ({ config, answers }, { services, unapplied }) =>
  services.flatMap(({ name, carriers, pages: asked }) =>
    asked.flatMap(({ address, site, answer }): readonly Diagnostic[] => {
      if (answer.kind === 'failed' || answer.status >= 400 || unapplied.sites.has(site)) return [];
      if (crowdedSites({ config, answers }, carriers).includes(site)) return [];
      const service = config.services.find((one) => one.name === name);
      const ofFile = service?.server?.sites.find(({ serverName }) => serverName === site);
      const place = (ofFile ?? service)?.place;
      const kind = service && serverOf(service)?.kind;
      const log = logOf(kind, ofFile);
      const node = answer.node ?? carriers[0] ?? 'its node';
      const late = warning('status/late-page', {
        place,
        message: `${site} at ${address} answers late: visitors wait ${(answer.elapsedMs / 1000).toFixed(1)} s for the page (${node}).`,
        remedy: `${othersFirst}To see whether ${node} is overloaded, type there: uptime. If it is not, the program itself is slow: check ${log}.`,
      });
      const empty = warning('status/empty-page', {
        place,
        message: `${site} at ${address} shows an empty page: HTTP 200 with 0 bytes (${node}).`,
        remedy: `The program may lack files or a part of its database. To see the reason, check ${log} on ${node}.`,
      });
      // A page that is there for checks, as `expect:` names one, may be empty.
      const isForPeople = ofFile !== undefined && ofFile.expect === undefined;
      return [
        ...(answer.elapsedMs > lateAfterMs ? [late] : []),
        ...(isForPeople && answer.status === 200 && answer.bytes === 0 ? [empty] : []),
      ];
    }),
  );

const lateAfterMs = 2000;

/** A server that could not be started any more: somebody broke its configuration. It may still run. */
export const serverConfigurations: Find = ({ answers, config }, { resources }) =>
  serversOf(config).flatMap(({ kind, unit, services }) =>
    [...answers].flatMap(([node, answer]) => {
      const found = answer.kind === 'reached' ? answer.configurationFaults.get(kind.name) : undefined;
      if (found === undefined) return [];
      const active = resources.find(({ id }) => id === serverId({ unit }))?.active;
      const isStopped = active !== undefined && !active.some((each) => each.node === node);
      const test = `To test it, type on ${node}: ${kind.configuration?.test}`;
      return [
        warning('status/server-configuration', {
          host: node,
          place: services[0]?.server?.place,
          message: `${kind.title} ${isStopped ? `can't start on ${node}` : `still runs on ${node}, but could not start again`}, because its configuration has an error: ${describeConfigurationFault(found)}.`,
          remedy: isStopped
            ? `Correct that line. ${test}`
            : `Correct that line before ${kind.title} or ${node} restarts. ${test}`,
        }),
      ];
    }),
  );
