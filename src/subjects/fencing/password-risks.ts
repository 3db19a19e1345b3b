/** Devices of `fencing:` whose password others could get. With it, they can switch the nodes off. */
import type { Risk } from '../../config/accept.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import type { Configuration } from '../../formats/cib/model/cib.ts';
import { isFalse } from '../../pacemaker/settings.ts';

export const passwordRisks = ({ fencing }: ClusterConfig, { resources }: Configuration): readonly Risk[] =>
  fencing.devices.flatMap(({ id, agent, password, place }): readonly Risk[] => {
    const resource = resources.find((each) => each.id === id);
    if (password === undefined || resource?.kind !== 'primitive') return [];
    const name = id.replace(/^fence-/, '');
    if (/^fence_(ipmilan|ipmilanplus|idrac|ilo[345]|imm)$/.test(agent))
      return [
        {
          ...{ name: `password-in-process-list:${name}`, place },
          message: `${agent} shows the password of this device in the process list, where each account of a node can read it.`,
          remedy:
            'Write ipmi: ADDRESS, with no other fields than username, password, ipport, cipher, privlvl, power_wait and power_timeout.',
        },
      ];
    const pairs = resource.instanceAttributes.flatMap((set) => set.pairs);
    if (!pairs.some((pair) => pair.name === 'ssl_insecure' && !isFalse(pair.value))) return [];
    return [
      {
        ...{ name: `unchecked-certificate:${name}`, place },
        message:
          'This device would get its password without a check of its certificate, so any machine on the way could take it.',
        remedy:
          'Put its certificate or CA into /usr/local/share/ca-certificates on all nodes, and type there: update-ca-certificates. Then write at the device: ssl_insecure: 0',
      },
    ];
  });
