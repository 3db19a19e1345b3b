/** Addresses that no node has, that two have, or that are elsewhere than Pacemaker believes. */
import { fileWord } from '../../command/quote.ts';
import { addressId } from '../../config/address-id.ts';
import { type Diagnostic, fault, note, warning } from '../../diagnostic/diagnostic.ts';
import { endMaintenanceMode, resumeCommand } from '../../plan/maintenance-mode.ts';
import type { NodeStatus, ResourceStatus } from '../../work/status/cluster-status.ts';
import { awaitedToStart } from '../../work/status/findings/membership.ts';
import type { Find } from '../../work/status/judged.ts';
import { viewOf as viewIn } from '../../work/status/observed.ts';
import { isPending } from '../../work/status/queries/cib.ts';

/** Reports an address on two hosts. This is the worst problem, so the interfaces themselves are checked. */
export const doubleAddress: Find = ({ config }, { services, viewOf, nodes, resources }) =>
  services
    .filter(({ name }) => !isMovingLive(resources.find(({ id }) => id === addressId({ name }))))
    .flatMap(({ name, address, carriers, moreAddresses }) =>
      [{ address, carriers }, ...moreAddresses].map((each) => ({ name, ...each })),
    )
    .filter(({ carriers }) => carriers.length > 1)
    .map(({ name, address, carriers }) => {
      const stateOf = (carrier: string) => nodes.find((node) => node.name === carrier);
      // Pacemaker would set it again where it runs.
      const abandoned = carriers.filter((carrier) =>
        ['inactive', 'failed'].includes(stateOf(carrier)?.pacemaker ?? 'unknown'),
      );
      const [kept] = carriers.filter((carrier) => !abandoned.includes(carrier));
      const isParted = carriers.some((carrier) => stateOf(carrier)?.state === 'offline');
      const remedy =
        abandoned.length > 0
          ? releaseIn(kept === undefined ? abandoned.slice(1) : abandoned, address)
          : isParted
            ? 'Solve the split brain first, which is reported separately.'
            : `It may be moving, so check again first: relais status. If this does not change, let Pacemaker correct it. Type on ${viewOf ?? carriers[0]}: crm_resource --refresh --resource ${addressId({ name })}`;
      return fault('status/double-address', {
        place: config.services.find((service) => service.name === name)?.address.place,
        message: `${carriers.join(' and ')} both have the address ${address}. Visitors of ${name} reach one or the other.`,
        remedy,
      });
    });

/** The cluster does not run there, and its address was left behind. */
const releaseIn = (nodes: readonly string[], address: string): string =>
  `The cluster has ended on ${nodes.join(' and ')}, and left the address there. Type on ${nodes.join(' and ')}: ${releaseAddress(address)}\nThen start the cluster there again: relais apply`;

/** Takes an address off whichever interface has it. */
const releaseAddress = (address: string): string =>
  `ip -o address show to ${address.split('/')[0]} | awk '{ print "address delete", $4, "dev", $2 }' | ip -batch -`;

/** The next node has taken the address, and the former one still serves visitors who are half-way, for 10 s at most. */
const isMovingLive = (resource: ResourceStatus | undefined): boolean =>
  resource !== undefined &&
  resource.active.length > 1 &&
  resource.active.every(({ role }) => role === 'Migrating' || role === 'Stopping');

/** The code of an address that no waiting brings back: somebody's hand keeps Pacemaker from placing it. */
export const keptFromServing = 'status/kept-from-serving';

/** An address that nobody carries, that Pacemaker believes elsewhere, or that is away from home. */
export const misplacedAddress: Find = (observed, judged) => {
  const { config, answers, resting } = observed;
  const { services, resources, nodes, viewOf, unapplied } = judged;
  const answer = viewOf === undefined ? undefined : answers.get(viewOf);
  const isMaintained = viewIn(answer)?.maintenance === 'on';
  const isPendingNode = (node: string): boolean =>
    answer?.kind === 'reached' && isPending(answer.pendingStandbys, node) !== undefined;
  return services.flatMap(({ name, address, holders, carriers, prefer }): readonly Diagnostic[] => {
    const service = config.services.find((one) => one.name === name);
    const place = service?.address.place;
    const id = service === undefined ? '' : addressId(service);
    const isReached = (node: string): boolean => nodes.some((one) => one.name === node && one.ssh === 'reached');
    if (viewOf === undefined || unapplied.services.has(name)) return [];
    if (isMovingLive(resources.find((one) => one.id === id))) {
      const message = `${name} is moving between ${holders.join(' and ')}. Open requests are still answered.`;
      return [note('status/moving', { place, message, remedy: 'Nothing to do. It takes 10 s at most.' })];
    }
    if (carriers.length > 1) return [];
    const [holder] = holders;
    const [carrier] = carriers;
    if (holders.length > 1) {
      const message = `Pacemaker sees ${id} active on ${holders.join(' and ')}.`;
      const remedy = `To let it check again, type on ${holders[0]}: crm_resource --refresh --resource ${id}`;
      // Visitors are served as long as one interface has it. Pacemaker may just be ending a move.
      return [(carrier === undefined ? fault : warning)('status/active-twice', { place, message, remedy })];
    }
    if (holder === undefined && carrier === undefined) {
      if (resting?.has(id)) return [];
      const held = heldByHand(nodes, config.file, isMaintained, isPendingNode);
      if (held !== undefined) {
        const message = `${name} is down: no node has the address ${address}, because ${held.why}.`;
        return [fault(keptFromServing, { place, message, remedy: held.remedy })];
      }
      const message = `${name} is down: no node has the address ${address}.`;
      const awaited = awaitedToStart(observed, judged);
      if (awaited !== undefined)
        return [
          fault('status/no-holder', {
            place,
            message,
            remedy: `It will start ${awaited}. See the message about that.`,
          }),
        ];
      const remedy = `Solve the other problems that are reported here, then: relais apply. To see why Pacemaker does not start it, type on ${viewOf}: crm_simulate --live-check --show-scores`;
      return [fault('status/no-holder', { place, message, remedy })];
    }
    if (holder === undefined && answer?.kind === 'reached' && isYetToBeFound(id, carrier ?? '', answer.cib)) {
      const message = `${name} works on ${carrier}. Pacemaker has just restarted there and has not checked ${id} yet.`;
      const remedy = 'Check again in a few seconds: `relais status`.';
      return [warning('status/address-under-way', { place, host: carrier ?? '', message, remedy })];
    }
    if (holder === undefined) {
      const message = `${carrier} has the address ${address}, but for Pacemaker ${id} does not run on any node.`;
      const remedy = `Let Pacemaker check again. Type on ${carrier}: crm_resource --refresh --resource ${id}. Or remove the address there (ip address del).`;
      return [fault('status/foreign-holder', { place, host: carrier ?? '', message, remedy })];
    }
    const resource = resources.find((one) => one.id === id);
    const underWay = [resource?.pending, ...(resource?.active ?? []).map(({ role }) => role)].find(
      (word) => word === 'Starting' || word === 'Stopping',
    );
    if (carrier === undefined && underWay !== undefined) {
      const message = `${name} is down for a moment: ${id} is ${underWay.toLowerCase()} on ${holder}.`;
      const remedy = 'Check again in a few seconds: `relais status`.';
      return [fault('status/address-under-way', { place, host: holder, message, remedy })];
    }
    if (carrier !== holder && (carrier !== undefined || isReached(holder))) {
      const really = carrier === undefined ? 'none of its interfaces has it' : `it is on ${carrier}`;
      const message = `For Pacemaker, ${holder} has the address ${address}, but ${really}.`;
      const remedy = `To let Pacemaker check again, type on ${holder}: crm_resource --refresh --resource ${id}`;
      return [fault('status/address-not-there', { place, host: holder, message, remedy })];
    }
    const home = nodes.find((node) => node.name === prefer);
    if (home === undefined || home.name === holder || home.state !== 'online') return [];
    const message = `${name} is on ${holder}, although its preferred node ${home.name} is online.`;
    const remedy = `It may still be moving, so check again first. If you have just changed prefer: in the file: relais apply. If it was moved by hand: relais move ${name} ${home.name}${fileWord(config.file)}`;
    return [warning('status/away-from-home', { place: service?.place, message, remedy })];
  });
};

/** Pacemaker forgets all of a node where its daemons start again, then looks there for one resource after the other, and takes each as it is. */
const isYetToBeFound = (id: string, carrier: string, cib: string): boolean => {
  const own = cib
    .split('<node_state ')
    .find((text) => text.slice(0, text.indexOf('>')).includes(` uname="${carrier}"`));
  if (own === undefined || !/ join="(member|pending)"/.test(own.slice(0, own.indexOf('>')))) return false;
  const history = own.split(`<lrm_resource id="${id}"`)[1]?.split('</lrm_resource>')[0] ?? '';
  // -1 is an operation without an answer yet.
  return !/ op-status="(?!-1")/.test(history);
};

interface Held {
  readonly why: string;
  readonly remedy: string;
}

const heldByHand = (
  nodes: readonly NodeStatus[],
  file: string,
  isMaintained: boolean,
  isPendingNode: (node: string) => boolean,
): Held | undefined => {
  if (isMaintained)
    return {
      why: 'the cluster is in maintenance mode',
      remedy: `To end it: ${endMaintenanceMode(file)}`,
    };
  const present = nodes.filter(({ state }) => state !== 'offline' && state !== 'unknown');
  const names = present.map(({ name }) => name);
  if (present.length === 0 || present.some(({ state }) => state !== 'standby')) return undefined;
  return {
    why: `${names.join(' and ')} ${names.length === 1 ? 'is' : 'are'} in standby`,
    remedy: names.some(isPendingNode)
      ? 'To update them: relais apply.'
      : `To let one serve again: ${resumeCommand(names[0] ?? '', file)}`,
  };
};

/** One beside the first that is not with it: its visitors reach nobody, and all others are served. */
export const missingAddress: Find = ({ config }, { services, unapplied }) =>
  services.flatMap(({ name, carriers: [carrier, ...others], moreAddresses }) =>
    carrier === undefined || others.length > 0 || unapplied.services.has(name)
      ? []
      : moreAddresses
          .filter(({ carriers }) => carriers.length === 0)
          .map(({ address }) =>
            fault('status/address-missing', {
              host: carrier,
              place: config.services.find((service) => service.name === name)?.address.place,
              message: `No node has the address ${address}, so visitors of ${name} who use it get no answer.`,
              remedy: `${carrier} tries again every 2 seconds. To see the reason, type there: journalctl -u pacemaker | grep ${address}`,
            }),
          ),
  );
