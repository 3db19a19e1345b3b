/** Asks the DNS which names of the sites can't be a CNAME. */
import { type Delegation, isWithin, type OtherRecords, siteNamesOf } from '../../config/dns-records.ts';
import type { AskDns } from './ask-dns.ts';

interface Found extends OtherRecords {
  /** Names without an answer. */
  readonly unknown: readonly string[];
}

export const findOtherRecords = async (
  delegation: Delegation,
  serverFor: (name: string) => string,
  ask: AskDns,
): Promise<Found> => {
  const sites = siteNamesOf(delegation).filter((site) => !isWithin(site, delegation.name));
  const questions = [
    ...sites.map((name) => ({ name, type: 'NS' as const })),
    ...[...new Set([...sites, ...[...sites, delegation.name].flatMap(domainsAbove)])].map((name) => ({
      name,
      type: 'MX' as const,
    })),
  ];
  const answers = await ask(questions.map((each) => ({ ...each, server: serverFor(each.name) })));
  const records = answers.flatMap((answer) => (answer.kind === 'records' ? answer.records : []));
  const having = (type: string) =>
    sites.filter((site) => records.some((each) => each.type === type && each.name === site));
  return {
    zones: having('NS'),
    mailDomains: having('MX'),
    // Visitors need both addresses of a domain, even if it is its own mail server.
    mailServers: sites.filter(
      (site) => !having('NS').includes(site) && records.some(({ type, value }) => type === 'MX' && value === site),
    ),
    unknown: questions.filter((_, at) => answers[at]?.kind !== 'records').map(({ name }) => name),
  };
};

/** The nearest comes first. No top-level domain has the admin's records. */
export const domainsAbove = (name: string): readonly string[] => {
  const labels = name.split('.');
  return labels.slice(1, -1).map((_, at) => labels.slice(at + 1).join('.'));
};
