/** Checks each fence device: it must report whether its node is on, to the nodes that may have to switch that node off. */
import type { Check, CheckedNode, CheckInput } from '../../checks/check.ts';
import type { NodeConfig } from '../../config/cluster-config.ts';
import { type Diagnostic, fault, note, type Place, warning } from '../../diagnostic/diagnostic.ts';
import { type FenceDeviceInCib, fenceDevicesOf, queryAbout } from '../../plan/impact/fence-devices.ts';
import { type DeviceAnswer, type DeviceQuery, fenceDeviceFact } from './device-fact.ts';
import { passwordFile } from './devices-in-file.ts';
import { isIpmiAgent } from './ipmi-agent.ts';

/** ipmitool tries several cipher suites. This takes 15 s with a board that has only old ones. */
const slowMs = 8_000;

export const fenceDevicesAnswer: Check = {
  leastNodes: 2,
  id: 'fence-devices',
  title: 'fence devices answer',
  run: async (input) => {
    const { config, nodes } = input;
    // These include the devices under fencing: see withFenceDevices.
    const devices = config.pacemaker === undefined ? [] : fenceDevicesOf(config.pacemaker.configuration);
    const asked = devices.flatMap((device) =>
      config.nodes.flatMap((target) =>
        device.targets !== 'any' && device.targets.has(target.name)
          ? nodes.filter(({ node }) => node.name !== target.name).map((from) => ({ device, target, from }))
          : [],
      ),
    );
    return (await Promise.all(asked.map((one) => ask(one, input)))).flat();
  },
};

interface Asked {
  readonly device: FenceDeviceInCib;
  /** The node that it switches off. */
  readonly target: NodeConfig;
  readonly from: CheckedNode;
}

const ask = async ({ device, target, from }: Asked, input: CheckInput): Promise<readonly Diagnostic[]> => {
  const query = withPassword(queryAbout(device, target.name), device, input);
  if (query === undefined) return [];
  const { ask: command, read } = fenceDeviceFact(query);
  const answer = read(await from.host.run(command, input.options));
  const isThere = input.nodes.some(({ node }) => node.name === target.name);
  return judge({ device, target, from }, query, answer, isThere ? 'reached' : 'unreachable', input);
};

/** Adds the password if it is known here, because the node may have none or an old one. */
const withPassword = (
  query: DeviceQuery | undefined,
  { id }: FenceDeviceInCib,
  { config }: CheckInput,
): DeviceQuery | undefined => {
  const password = config.fencing.devices.find((device) => device.id === id)?.password;
  if (query === undefined || password === undefined) return query;
  if (password.kind !== 'secret') return { ...query, needs: passwordFile({ id }) };
  const { password_script: _script, ...params } = query.params;
  return { ...query, params: { ...params, password: password.reveal() } };
};

const judge = (
  { device, target, from }: Asked,
  { agent, params }: DeviceQuery,
  { state, output, elapsedMs }: DeviceAnswer,
  ssh: 'reached' | 'unreachable',
  { config, opened }: CheckInput,
): readonly Diagnostic[] => {
  const host = from.node.name;
  const place: Place | undefined =
    config.fencing.devices.find(({ id }) => id === device.id)?.place ?? config.pacemaker?.placeOf(device.primitive);
  const at = params.ip ?? params.ipaddr ?? device.id;
  // A broken board should not prevent an apply.
  const say = opened === undefined ? fault : warning;
  const detail = output === '' ? {} : { detail: `${agent}: ${output}` };
  switch (state) {
    case 'no agent':
      // An apply installs the agent, and tests the device before it changes the cluster.
      return opened !== undefined
        ? []
        : [
            note('check/fence-not-asked', {
              ...{ host, place },
              message: `The fence device of ${target.name} was not tested from ${host}, because ${host} has no ${agent} yet.`,
              remedy: 'Nothing to do: relais apply installs it, and tests the device before it changes the cluster.',
            }),
          ];
    case 'no password':
      return [
        warning('check/fence-no-password', {
          ...{ host, place },
          message: `The fence device of ${target.name} was not tested from ${host}, because its password is unknown.`,
          remedy: passwordHint(config, device.id),
        }),
      ];
    case 'refused':
      return [
        say('check/fence-refused', {
          ...{ host, place, ...detail },
          message: `${host} cannot switch off ${target.name}: ${at} answers, but refuses the username, password or plug.`,
          remedy: 'Correct them at this line. You can test them with the web page or the tool of the device.',
        }),
      ];
    case 'silent':
      return [
        say('check/fence-silent', {
          ...{ host, place, ...detail },
          message: `${host} cannot switch off ${target.name}: there is no answer from ${at} (waited ${Math.round(elapsedMs / 1000)} s).`,
          remedy: `Check the address, the cable and the firewall. ${isIpmiAgent(agent) ? 'Also check that IPMI over LAN is enabled in the BMC.' : 'Also check that the device is on.'}`,
        }),
      ];
    case 'off':
      return ssh === 'unreachable'
        ? []
        : [
            say('check/fence-other-machine', {
              ...{ host, place },
              message: `${at} reports that ${target.name} is off, but ${target.name} answers. It is the device of another machine, or it is broken.`,
              remedy: `Use the address (or plug) of ${target.name}’s own device.`,
            }),
          ];
    case 'on':
      return elapsedMs > slowMs && isIpmiAgent(agent) && params.cipher === undefined
        ? [
            warning('check/fence-slow', {
              ...{ host, place },
              message: `${at} needed ${Math.round(elapsedMs / 1000)} s to answer, because ipmitool tries several ciphers. After a failure, visitors would have to wait for this.`,
              remedy: 'Add cipher: 3 or cipher: 17. Use the one that answers at once.',
            }),
          ]
        : [];
  }
};

const passwordHint = ({ fencing }: CheckInput['config'], id: string): string => {
  const password = fencing.devices.find((device) => device.id === id)?.password;
  return password?.kind === 'env' ? `Type: export ${password.name}=…` : 'Write it to the file that is named there.';
};
