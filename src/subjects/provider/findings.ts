/** Findings about addresses that a provider moves: its interface does not answer, or it sends visitors to another server than the cluster expects. */
import type { ClusterConfig, ServiceConfig } from '../../config/cluster-config.ts';
import { addressesOf } from '../../config/cluster-config.ts';
import { type Diagnostic, fault, warning } from '../../diagnostic/diagnostic.ts';
import { visible } from '../../diagnostic/text-width.ts';
import type { RoutedAddress, ServiceStatus } from '../../work/status/cluster-status.ts';
import type { Find } from '../../work/status/judged.ts';
import type { NodeAnswers } from '../../work/status/observed.ts';
import { providerKind } from '../provider-kinds.ts';
import { providerProgram } from './provider-elements.ts';

/** Returns the newest answer about each address of the service, from any node. */
export const routedOf = (
  service: ServiceConfig,
  answers: ReadonlyMap<string, NodeAnswers>,
): readonly RoutedAddress[] | undefined => {
  const routed = addressesOf(service).flatMap(({ ip, provider }) => (provider === undefined ? [] : [{ ip, provider }]));
  if (routed.length === 0) return undefined;
  const seen = [...answers].flatMap(([node, answer]) =>
    answer.kind === 'reached' ? (answer.providerAddresses ?? []).map((one) => ({ ...one, node })) : [],
  );
  return routed.flatMap(({ ip, provider }) => {
    const [newest] = seen
      .filter((one) => one.ip === ip)
      // An answer is more than silence.
      .toSorted((a, b) => Number(b.holder !== undefined) - Number(a.holder !== undefined) || b.at - a.at);
    if (newest === undefined) return [];
    const { at, holder, error, node } = newest;
    const refused = seen.find((one) => one.ip === ip && one.refused !== undefined)?.refused;
    const about = {
      ...{ address: ip, provider, askedFrom: node, at: new Date(at * 1000).toISOString() },
      ...(refused !== undefined && { refused: visible(refused).slice(0, 300) }),
    };
    return [{ ...about, ...(holder === undefined ? { error: visible(error ?? '').slice(0, 300) } : { holder }) }];
  });
};

export const addressesAtProviders: Find = ({ config }, { services, nodes, unapplied }) => {
  const apply = `relais apply${nodes.some(({ ssh }) => ssh !== 'reached' && ssh !== 'not-asked') ? ' --allow-missing' : ''}`;
  return services.flatMap((service) =>
    unapplied.services.has(service.name)
      ? []
      : (service.routed ?? []).flatMap((one) => judge(one, service, config, apply)),
  );
};

/** Hetzner Robot reports it with 403. */
const isLimited = (error = ''): boolean => /\b429\b|rate_?limit/i.test(error);

const judge = (
  { address, provider, holder, error, refused, askedFrom }: RoutedAddress,
  { name, holders: [expected, ...others], carriers }: ServiceStatus,
  { services, providers }: ClusterConfig,
  apply: string,
): readonly Diagnostic[] => {
  const { title, rights } = providerKind(provider);
  const ofProvider = providers?.find(({ kind }) => kind === provider)?.place;
  // An expired login is refused like a wrong one, or like one without rights.
  const login = `Look at ${title} whether the login under providers has expired, or lacks one of these rights: ${rights}. If you make a new one, choose no expiry, set it in your environment, then: ${apply}`;
  const isLogin = /^the login /.test(refused ?? error ?? '');
  if (refused !== undefined) {
    const repair = isLogin
      ? login
      : `Look at ${title} whether the address and the servers of the file are in this account, and whether one is locked.`;
    return [
      warning('status/provider-refused', {
        place: ofProvider,
        message: `${title} refuses changes, so no other node can take over ${name}.`,
        detail: refused,
        remedy: `${repair}\nThen let Pacemaker try again: relais recover`,
      }),
    ];
  }
  if (holder === undefined) {
    return [
      warning('status/provider-silent', {
        ...{ host: askedFrom, place: ofProvider },
        message: `${title} does not say who has ${address}. ${carriers.length === 0 ? `No node can take over ${name} until it answers` : `Visitors of ${name} are served as before, but no other node can take over until it answers`}.`,
        detail: error ?? '',
        remedy: `${isLimited(error) ? 'This login sends too many requests. Find out what else uses it.' : isLogin ? login : `Check the status page of ${title}, and the login under providers.`}\nTo ask again, type on ${askedFrom}: ${providerProgram} holder ${address}`,
      }),
    ];
  }
  // While it moves, Pacemaker and the provider may differ for some seconds.
  if (expected === undefined || others.length > 0 || !carriers.includes(expected) || holder === expected) return [];
  return [
    fault('status/provider-differs', {
      ...{ host: expected, place: services.find((one) => one.name === name)?.address.place },
      message: `${title} sends visitors of ${address} to ${holder}, but for Pacemaker ${expected} has this address.`,
      remedy: `${expected} corrects this within 4 minutes. To do it now, type on ${expected}: ${providerProgram} take ${address}`,
    }),
  ];
};
