/** Doors at which visitors get no page, or that of the wrong node. */
import { serviceWithDoor, tunnelPort } from '../../config/door.ts';
import { type Diagnostic, fault, warning } from '../../diagnostic/diagnostic.ts';
import { visible } from '../../diagnostic/text-width.ts';
import type { Find } from '../../work/status/judged.ts';

const openTunnel = `Let UDP ${tunnelPort} pass between the nodes, also in the providers’ firewalls`;

/** From the nodes' own answers. */
export const partFindings: Find = ({ config, answers }, { services, unapplied }) => {
  const service = serviceWithDoor(config);
  if (service === undefined || unapplied.services.has(service.name)) return [];
  const { place } = service.address;
  const carriers = services.find(({ name }) => name === service.name)?.carriers ?? [];
  const stateOf = (node: string) => {
    const answer = answers.get(node);
    return answer?.kind === 'reached' ? answer.door : undefined;
  };
  return config.nodes.flatMap(({ name: host }): readonly Diagnostic[] => {
    const state = stateOf(host);
    if (state === undefined) return [];
    if (!state.runs || state.error !== '')
      return [
        fault('status/door-broken', {
          ...{ host, place },
          message: `${host} may not pass visitors on to the node that serves: ${state.runs ? visible(state.error) : 'relais-door or relais-door-watch does not run'}.`,
          remedy: state.runs
            ? `It tries again every 2 s. To see more, type on ${host}: journalctl -u relais-door-watch`
            : `Type on ${host}: systemctl start relais-door relais-door-watch`,
        }),
      ];
    const [carrier] = carriers;
    if (state.nameAnswers !== false || carrier === undefined || carriers.length > 1) return [];
    if (host === carrier)
      return [
        fault('status/no-name-server', {
          ...{ host, place },
          message: `The name server of ${host} does not answer, so new visitors can’t find ${service.door.name}.`,
          remedy: `Type on ${host}: systemctl restart relais-name\nIf that does not help: journalctl -u relais-name`,
        }),
      ];
    if (stateOf(carrier)?.nameAnswers !== true) return [];
    const message = `${host} does not reach ${carrier} through the tunnel, so visitors who come to ${host} get no answer.`;
    return [warning('status/no-name-server', { host, place, message, remedy: `${openTunnel}.` })];
  });
};

/** From the page that this machine has requested at each door. */
export const doorFindings: Find = ({ config }, { services, nodes, unapplied }) => {
  const service = serviceWithDoor(config);
  const shown = services.find(({ name }) => name === service?.name);
  if (service === undefined || shown === undefined || unapplied.services.has(service.name)) return [];
  const [carrier, ...others] = shown.carriers;
  // Other findings explain it if no node has a page.
  if (carrier === undefined || others.length > 0 || shown.pages[0]?.answer.kind !== 'answered') return [];
  const { place } = service.address;
  const isUp = (node: string): boolean =>
    nodes.some(({ name, state }) => name === node && (state === 'online' || state === 'standby'));
  // This machine may have no IPv6.
  const doors = (shown.doors ?? []).filter(
    ({ node, answer }) => isUp(node) && (answer.kind === 'answered' || answer.reason !== 'no route to this network'),
  );
  const openPorts = `Let visitors in at the provider’s firewall: TCP 80 and 443${service.door.name ? ', and port 53 by UDP and TCP' : ''}.`;
  if (doors.every(({ answer }) => answer.kind === 'failed')) {
    // The nodes may let only the front in.
    if (doors.length === 0 || service.door.name === undefined) return [];
    const message = `${carrier} serves, but this machine gets no page at ${doors.map(({ address }) => address).join(' or ')}.`;
    return [fault('status/doors-closed', { place, message, remedy: openPorts })];
  }
  return doors.flatMap(({ node: host, address, answer }): readonly Diagnostic[] => {
    if (answer.kind === 'failed')
      return [
        warning('status/door-closed', {
          ...{ host, place },
          message: `Visitors who come to ${host} at ${address} get no page: ${answer.reason}.`,
          remedy: host === carrier ? openPorts : `${openPorts} ${openTunnel}.`,
        }),
      ];
    if (answer.node !== host || host === carrier) return [];
    return [
      fault('status/spare-serves', {
        ...{ host, place },
        message: `${host} answers visitors at ${address} itself, although ${carrier} serves.`,
        remedy: `The service may have just moved, so check again. If this stays, type on ${host}: systemctl restart relais-door`,
      }),
    ];
  });
};
