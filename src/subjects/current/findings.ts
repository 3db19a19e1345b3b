/** Finds nodes that refuse visitors because they may lack data, or that would after a takeover. */
import { type Diagnostic, fault, warning } from '../../diagnostic/diagnostic.ts';
import { visible } from '../../diagnostic/text-width.ts';
import type { Find } from '../../work/status/judged.ts';
import { type Currency, isCurrent } from './current-fact.ts';
import { currentUnit, placeOf, storeAddress, storePort, storeUnit } from './names.ts';

/** `relais recover` ends it. */
export const behind = 'status/behind';

type Seen = Currency & { readonly host: string; readonly hasAddress: boolean };

const membersOf = (...[{ answers }, { nodes }]: Parameters<Find>): readonly Seen[] =>
  nodes.flatMap(({ name: host, state, carries }) => {
    const answer = answers.get(host);
    if (answer?.kind !== 'reached' || answer.currency === undefined) return [];
    return /^(offline|unclean)$/.test(state) ? [] : [{ ...answer.currency, host, hasAddress: carries.length > 0 }];
  });

const databases: Readonly<Record<string, string>> = { mariadb: 'MariaDB', postgresql: 'PostgreSQL' };
const refuses = 'Its sites with data answer HTTP 503, and no job runs.';

export const nodesBehind: Find = (observed, judged) => {
  const members = membersOf(observed, judged);
  const source = members.find(({ marks }) => !marks.includes('files'))?.host;
  const place = placeOf(observed.config);
  const ofFiles = (seen: Seen): readonly Diagnostic[] => {
    const { host, marks, state, hasAddress } = seen;
    if (state === undefined || isCurrent(host, seen)) return [];
    const isRefusing = hasAddress && marks.includes('files');
    const about = (message: string, remedy: string) => ({ host, place, message, remedy });
    const found = (message: string, remedy: string) =>
      isRefusing
        ? fault('status/refuses-visitors', about(`${message} ${refuses}`, remedy))
        : warning('status/catching-up', about(`${message} It can't take over until then.`, remedy));
    if (state === 'stopped') {
      const message = `${host} does not know whether it has the newest files and sessions before ${currentUnit} runs.`;
      return [
        found(message, `Start it: relais apply. If it fails, type on ${host}: journalctl -u ${currentUnit} -n 20`),
      ];
    }
    const { record, lacks } = state;
    const others = record.current.filter((name) => name !== host);
    const absent = others.filter((name) => !members.some((each) => each.host === name));
    if (source === undefined && absent.length > 0) {
      const names = absent.join(' and ');
      const message = record.current.includes(host)
        ? `${host} can't tell whether ${names} has newer files, sessions or runs of jobs.`
        : `${host} lacks the newest files, sessions or runs of jobs, which are on ${names}.`;
      const remedy = `Start ${names}. If that is impossible, go on without these data: relais recover`;
      return [fault(behind, about(`${message} ${refuses}`, remedy))];
    }
    const message = `${host} waits until it has the newest ${lacks.length === 0 ? 'data' : `data (${visible(lacks.join(', '))})`} of ${source === undefined || source === host ? 'the other nodes' : source}.`;
    const remedy = 'Wait a minute. If it stays, solve the other reported problems';
    if (source === undefined && isRefusing)
      return [fault(behind, about(`${message} ${refuses}`, `${remedy}, or go on without these data: relais recover`))];
    return [found(message, `${remedy}.`)];
  };
  const ofDatabases = ({ host, marks, hasAddress }: Seen): readonly Diagnostic[] =>
    (hasAddress ? marks : []).flatMap((mark) =>
      databases[mark] === undefined
        ? []
        : fault('status/refuses-visitors', {
            host,
            message: `${host} may lack the newest rows of ${databases[mark]}. ${refuses}`,
            remedy: 'Start all machines that are off. If the node with the newest rows is lost: relais recover',
          }),
    );
  // One cause usually leaves a node behind with all its data.
  return members.flatMap((seen) => {
    const found = ofFiles(seen);
    return found.some(({ code }) => code === behind) ? found : [...found, ...ofDatabases(seen)];
  });
};

export const recordSilent: Find = (observed, judged) => {
  const { config } = observed;
  const [first] = membersOf(observed, judged).flatMap(({ host, state }) =>
    typeof state === 'object' && state.error !== '' ? [{ host, ...state }] : [],
  );
  if (first === undefined || storeAddress(config) === undefined) return [];
  const effect = first.record.isStored ? 'If a node fails now' : 'If one node returns alone from a power cut';
  return [
    warning('status/record-silent', {
      ...{ host: first.host, place: config.arbiter?.place },
      message: `${first.host} can't reach the record of current nodes on the arbiter (${visible(first.error.slice(0, 200))}). ${effect}, sites with data answer HTTP 503.`,
      remedy: `Set it up: relais apply. If this does not help, open TCP port ${storePort(config)} of the arbiter for the nodes, and type there: systemctl status ${storeUnit(config)}`,
    }),
  ];
};

const refusals = [behind, 'status/refuses-visitors'];

/** For each code, those that name its cause. */
const causes: Readonly<Record<string, readonly string[]>> = {
  'status/error-page': refusals,
  'status/visitors-get-errors': refusals,
  'status/job-late': refusals,
  'status/record-silent': ['status/arbiter-silent', 'status/arbiter-not-set-up'],
};

export const isExplained = ({ code }: Diagnostic, all: readonly Diagnostic[]): boolean =>
  all.some((other) => causes[code]?.includes(other.code));
