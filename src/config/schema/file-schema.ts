/**
 * The schema of relais.yaml. A new field is a line here or in src/subjects/field-list.ts, and a value in ../cluster-config.ts, which ../make-config.ts fills. A file in
 * ../injection.test.ts must have it, because hostile text is tried in all fields. Then print schema and reference again: `bin/relais schema > relais.schema.json;
 * npx vitest run --project quick test/reference.test.ts test/machines -u`.
 */

import * as z from 'zod';
import { corosyncOfNodeSchema } from '../../pacemaker/corosync.ts';
import { nodeShape } from '../../pacemaker/nodes.ts';
import { sectionShape } from '../../pacemaker/read-sections.ts';
import { doorFields, nameSchema } from '../../subjects/door/door-schema.ts';
import { dataAndWorkFields, quorumFields, upkeepFields } from '../../subjects/field-list.ts';
import { providerNameSchema } from '../../subjects/provider/provider-schema.ts';
import { serviceKinds } from '../../subjects/service-kinds.ts';
import { tlsSchema } from '../../subjects/tls/tls-schema.ts';
import { expectUrlSchema } from '../../subjects/websites/expect-schema.ts';
import { acceptSchema } from '../accept.ts';
import { nameOf, textOf } from '../grammar/grammar.ts';
import {
  described,
  failoverSchema,
  filled,
  ipAddress,
  networkAddress,
  nodeName,
  plainName,
  portsSchema,
  yesOrNo,
} from './fields.ts';
import { mayDifferSchema } from './may-differ-schema.ts';
import { migrateSchema } from './migrate-schema.ts';
import { sshSchema } from './ssh.ts';

const objectId = textOf({
  code: 'config/bad-id',
  why: (text) => {
    if (text.length > 200) return 'is longer than 200 characters';
    return /^[\p{L}_][\p{L}\p{N}_.-]*$/u.test(text) ? undefined : 'is not a valid ID in Pacemaker';
  },
  remedy: 'Use the ID that crm or pcs shows: web-ip.',
});

const nic = textOf({
  code: 'config/bad-nic',
  why: (text) => {
    if (text === '' || text.length > 15) return 'does not have 1 to 15 characters, as interface names do';
    if (!/^[A-Za-z0-9]/.test(text)) return 'does not begin with a letter or a digit';
    const odd = /[^A-Za-z0-9._@:-]/u.exec(text)?.[0];
    return odd === undefined ? undefined : `holds ${nameOf(odd)}`;
  },
  remedy: 'Use the name that `ip link` shows: nic: eth0.',
});

/** The server behind the address: a field for each kind of service. */
const serverFields: Readonly<Record<string, z.ZodOptional<z.ZodType>>> = Object.fromEntries(
  serviceKinds.map(({ name, schema }) => [name, schema.optional()]),
);

/** An address in its short and its long form. */
const oneAddress = [
  described(networkAddress(), 'The service address, with the prefix of its network.', '192.168.78.139/24'),
  z
    .strictObject({
      ip: described(
        z.string(),
        'The service address, with the prefix of its network. With provider it needs no prefix.',
        '192.168.78.139/24',
      ),
      nic: described(
        nic,
        'The interface for this address. Default: the interface in the same network.',
        'eth0',
      ).optional(),
      provider: providerNameSchema.optional(),
    })
    .check((context) => {
      const { ip, provider } = context.value;
      const wanted = provider === undefined || ip.includes('/') ? networkAddress() : ipAddress();
      for (const { message, ...issue } of wanted.safeParse(ip).error?.issues ?? []) {
        const params = 'params' in issue ? issue.params : undefined;
        context.issues.push({ code: 'custom', input: ip, path: ['ip'], message, params });
      }
    }),
] as const;

const service = z.strictObject({
  address: described(
    z.union([
      described(
        networkAddress('nodes'),
        'The service address, with the prefix of its network. Or the word nodes, for two nodes in different networks behind a load balancer.',
        '192.168.78.139/24',
      ),
      oneAddress[1],
      nameSchema,
      described(
        z.array(z.union(oneAddress)).min(1).max(20),
        'Several addresses that move together, such as IPv4 and IPv6.',
        ['192.168.78.139/24', '2001:db8::139/64'],
      ),
    ]),
    'The address that visitors use, with the prefix of its network. It moves from node to node. For several addresses, such as IPv4 and IPv6, write a list. For nodes in different networks, write { name: at.example.org } or nodes. A unit that only other services on the same node use needs no address.',
    '192.168.78.139/24',
  ).optional(),
  prefer: described(
    z.string(),
    'The node to which the service moves back automatically when that node works again. Default: the service stays where it is.',
    'web1',
  ).optional(),
  ...serverFields,
  tls: tlsSchema.optional(),
  expect: expectUrlSchema.optional(),
  ports: portsSchema.optional(),
  once: described(
    yesOrNo(),
    'Runs the unit only on the node with the address, for programs that must not run twice. Without an address, that is the address of the site whose proxy it is. A move then takes as long as the start of the program. Default: no.',
    'yes',
  ).optional(),
  migrate: migrateSchema.optional(),
  ...dataAndWorkFields,
  replaces: described(
    z.array(objectId).min(1),
    'Groups, resources and constraints that already exist in the cluster and that this service replaces, by their IDs. An apply stops and removes them, and then starts the service.',
    ['web-group'],
  ).optional(),
});

/** A service: an address that moves, and the server behind it. */
const servicesSchema = described(
  z.record(
    plainName('config/bad-service-name', 40, 'Use letters, digits, - and _, beginning with a letter: web.'),
    service,
  ),
  'The services that the cluster keeps available, each with a name that you choose.',
  { web: { address: '192.168.78.139/24' } },
);

const longForm = z.strictObject({
  address: described(ipAddress(), 'The address at which the other nodes and ssh reach this node.', '192.168.78.134'),
  links: described(
    z.array(ipAddress()).min(1).max(8),
    'One address for each Corosync link, link 0 first. Every node needs the same number, 8 at most. Default: only the address of the node.',
    ['192.168.78.134', '10.0.0.2'],
  ).optional(),
  ...doorFields,
  ssh: sshSchema.optional(),
  ...nodeShape,
  corosync: corosyncOfNodeSchema.optional(),
});

const nodeSchema = z.union([described(ipAddress(), 'The address of the node.', '192.168.78.133'), longForm]);

/** A node of the cluster, in its short and its long form. */
const nodesSchema = described(
  filled(
    z.record(
      nodeName(
        'config/bad-node-name',
        'Use the machine’s own host name (what `uname -n` prints there): letters, digits, hyphens, underscores and dots.',
      ),
      nodeSchema,
    ),
    'config/no-node',
    'there is no node in it.',
    'Add at least two machines, each with its address: web1: 192.168.78.133.',
  ),
  'The machines of the cluster, by their host names (`uname -n` prints them). Their order sets the node IDs of Corosync.',
  { web1: '192.168.78.133', web2: { address: '192.168.78.134' } },
);

export const fileSchema = z
  .strictObject({
    cluster: described(
      plainName(
        'config/bad-cluster-name',
        // The limit of GFS2 and DLM, and therefore of pcs and crmsh.
        32,
        'Use 1 to 32 letters, digits, - and _, beginning with a letter: cluster-ha.',
      ),
      'The name of the cluster in Corosync and Pacemaker.',
      'cluster-ha',
    ),
    nodes: nodesSchema,
    ...quorumFields,
    accept: acceptSchema.optional(),
    adopt: described(
      z.union([z.literal('all'), z.array(objectId)]),
      'Objects that already exist in the cluster and that relais may take over: all that are also in the file, or those with these IDs.',
      'all',
    ).optional(),
    failover: failoverSchema.optional(),
    services: servicesSchema.optional(),
    ...upkeepFields,
    mayDiffer: mayDifferSchema.optional(),
    ...sectionShape,
  })
  .meta({
    title: 'relais.yaml',
    description: 'A highly available cluster of Debian machines, as relais sets it up.',
  });

/** The content of a valid file. */
export type FileContent = z.output<typeof fileSchema>;
