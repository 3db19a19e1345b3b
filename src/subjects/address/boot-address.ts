/** A service address that one node sets itself at boot, since relais left it or made a twin of it. The cluster takes it over while visitors use it. */
import { script } from '../../command/command.ts';
import { addressesOf } from '../../config/cluster-config.ts';
import { forgetAtBoot } from '../../facts/boot-addresses.ts';
import { sameIp } from '../../net/ip.ts';
import type { Change } from '../../plan/element-kind.ts';
import type { Compared } from '../compared.ts';

/** `ADDRESS/PREFIX INTERFACE`: if a rollback ends the cluster, restore.sh sets these again. */
const ownBeforeApply = '/var/lib/relais/own-addresses';

const note = `mkdir -p "\${1%/*}" && ip -o address show to "$2" | awk '{ print $4, $2 }' >>"$1" && sort -u -o "$1" "$1"`;

export const bootAddressChanges = ({ config, observed }: Compared): readonly Change[] =>
  config.services
    .flatMap((service) => addressesOf(service).map((address) => ({ ...address, service: service.name })))
    .flatMap(({ ip, prefix, place: origin, service }) =>
      [...observed].flatMap(([node, { bootAddresses = [] }]) =>
        bootAddresses
          .filter((address) => sameIp(address.ip, ip))
          .map(({ ip: written, file }): Change => {
            const about = { node, origin };
            return {
              difference: { ...about, change: 'remove', title: `${ip} in ${file}: the cluster sets it` },
              steps: [
                {
                  ...{ ...about, id: `${node}/own address ${ip}`, wave: 'prepare' },
                  title: `note that ${ip} is here`,
                  action: { kind: 'run', commands: [script(note, ownBeforeApply, written)] },
                },
                {
                  // Until the cluster has it, a boot brings it back.
                  ...{ ...about, id: `${node}/address at boot ${ip}`, wave: 'clean-up' },
                  title: `leave ${ip} to the cluster alone: delete it from ${file}`,
                  action: { kind: 'run', commands: [forgetAtBoot(written, prefix)] },
                  backupTargets: [{ kind: 'path', path: file }],
                  serviceImpact: {
                    of: { service },
                    effect: 'unnoticed',
                    says: `visitors keep using ${ip}, which ${node} has already`,
                  },
                },
              ],
            };
          }),
      ),
    );
