/** Providers of rented servers whose interface relais uses. A new one is a driver in src/node/relais/provider/, an entry here, and its recorded interface in test/providers/. */

interface ProviderKind {
  readonly title: string;
  /** Its name in the DMI data of its servers; absent where they have the name of a manufacturer. */
  readonly vendor?: string;
  /** Fields with secrets: what each one is, and an example of its variable. */
  readonly secrets: Readonly<Record<string, readonly [about: string, variable: string]>>;
  /** Other required fields, with an example, and all possible values if there are few. */
  readonly settings?: Readonly<Record<string, readonly [about: string, example: string, possible?: readonly string[]]>>;
  /** The rights that the secrets need. */
  readonly rights: string;
  /** The other things that they open, and how to limit this. */
  readonly opens: string;
  /** How long an address takes to move, and a server to lose its power, in ms. */
  readonly moveMs: number;
  /** The same for an address of a private network, if it differs. */
  readonly privateMoveMs?: number;
  /** Whether a server can get only one address at a time. */
  readonly locksServers?: true;
  readonly switchOffMs: number;
  /** How long a node tries to get an address before the attempt counts as failed, in s. Default: 120. */
  readonly limitS?: number;
}

export const providerKinds = {
  hetzner: {
    title: 'Hetzner Cloud',
    vendor: 'Hetzner',
    secrets: {
      token: ['An API token of the project that has the servers, with the right to read and write.', 'HCLOUD_TOKEN'],
    },
    rights: 'read and write',
    opens: 'everything in its project, also deleting servers. Keep the servers of the cluster in a separate project',
    moveMs: 3000,
    privateMoveMs: 20_000,
    locksServers: true,
    switchOffMs: 5000,
  },
  digitalocean: {
    title: 'DigitalOcean',
    vendor: 'DigitalOcean',
    secrets: {
      token: [
        'A personal access token that does not expire, with the scopes droplet:read, droplet:update, reserved_ip:read, reserved_ip:update and actions:read.',
        'DIGITALOCEAN_TOKEN',
      ],
    },
    rights: 'droplet:read, droplet:update, reserved_ip:read, reserved_ip:update, actions:read',
    opens: 'all droplets and reserved IPs of its team, which it can change, but not delete',
    moveMs: 3000,
    switchOffMs: 5000,
  },
  'hetzner-robot': {
    title: 'Hetzner Robot',
    secrets: {
      user: ['The user of the webservice (Settings, Web service and app settings).', 'ROBOT_USER'],
      password: ['Its password.', 'ROBOT_PASSWORD'],
    },
    rights: 'those of every webservice user',
    opens: 'all dedicated servers of the customer, also reinstalling and cancelling them',
    moveMs: 60_000,
    limitS: 240,
    switchOffMs: 10_000,
  },
  aws: {
    title: 'AWS',
    vendor: 'Amazon EC2',
    secrets: {
      access_key: ['The access key ID of an IAM user for the cluster.', 'AWS_ACCESS_KEY_ID'],
      secret_key: ['Its secret access key.', 'AWS_SECRET_ACCESS_KEY'],
    },
    settings: { region: ['The region of the instances.', 'eu-central-1'] },
    rights:
      'ec2:DescribeInstances, DescribeAddresses, DescribeNetworkInterfaces, AssociateAddress, AssignPrivateIpAddresses, StartInstances, StopInstances',
    opens: 'nothing else, if its policy has only these rights, best for these two instances alone',
    moveMs: 5000,
    switchOffMs: 60_000,
  },
  ovh: {
    title: 'OVHcloud',
    secrets: {
      application_key: ['The key of an application that you create for the cluster.', 'OVH_APPLICATION_KEY'],
      application_secret: ['The secret of that application.', 'OVH_APPLICATION_SECRET'],
      consumer_key: ['The consumer key that allows the application to use your account.', 'OVH_CONSUMER_KEY'],
    },
    settings: { region: ['The region of your account: eu, ca or us.', 'eu', ['eu', 'ca', 'us']] },
    rights: 'GET, POST on /ip/*, and on /vps/* or /dedicated/server/*',
    opens:
      'the other addresses and servers of the account, if the consumer key is not limited to the paths of these two',
    moveMs: 60_000,
    limitS: 240,
    switchOffMs: 30_000,
  },
} as const satisfies Readonly<Record<string, ProviderKind>>;

export type ProviderName = keyof typeof providerKinds;

export const providerNames = Object.keys(providerKinds) as readonly ProviderName[];

export const providerKind = (name: ProviderName): ProviderKind => providerKinds[name];
