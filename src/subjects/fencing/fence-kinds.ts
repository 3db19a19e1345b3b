/** The short forms of `fencing:`: kinds of devices, with their agents and usual parameters. A new kind is a line here. Then print the schema again: src/config/schema/file-schema.ts. */

interface FenceKind {
  /** An agent of Debian's fence-agents, or relais's own. */
  readonly agent: string;
  /** Shown in editors: the meaning of the value, and other fields that it needs. */
  readonly about: string;
  /** Parameters that most such devices need. Those in the file override them. */
  readonly params: Readonly<Record<string, string>>;
}

/** Kinds by their usual names. The parameters come from the metadata of the agents in Debian 13. */
export const fenceKinds = {
  ipmi: {
    // Only for a device with parameters that relais's own agent does not have: see ipmi-agent.ts.
    agent: 'fence_ipmilan',
    about: 'The address of a BMC with IPMI 2.0: iDRAC, iLO, XClarity, Supermicro. Older ones need cipher: 3.',
    // The agent checks the state after each command. The default extra wait of 2 s is only for boards that report too early.
    params: { lanplus: '1', power_wait: '0' },
  },
  redfish: {
    agent: 'fence_redfish',
    about: 'The address of a BMC with Redfish. If it has several systems, it needs systems_uri.',
    // These devices have self-signed certificates.
    params: { ssl_insecure: '1' },
  },
  proxmox: {
    agent: 'fence_pve',
    about: 'The address of a Proxmox VE host; plug is the number of the virtual machine, username such as root@pam.',
    params: { pve_node_auto: '1', ssl_insecure: '1' },
  },
  libvirt: {
    agent: 'fence_virsh',
    about: 'The address of a KVM host that the nodes reach by ssh; plug is the name of the virtual machine there.',
    params: {},
  },
  vmware: {
    agent: 'fence_vmware_rest',
    about: 'The address of a vCenter; plug is the name of the virtual machine there.',
    params: { ssl: '1', ssl_insecure: '1' },
  },
  apc: {
    agent: 'fence_apc',
    about: 'The address of an APC power strip; plug is the number of the outlet.',
    // The agent's default is SSH protocol 1, which Debian's ssh(1) does not support. Older strips have only old algorithms.
    params: {
      ssh: '1',
      ssh_options:
        '-o KexAlgorithms=+diffie-hellman-group14-sha1,diffie-hellman-group1-sha1 -o HostKeyAlgorithms=+ssh-rsa -o Ciphers=+aes128-cbc,3des-cbc',
    },
  },
  shelly: {
    agent: 'fence_shelly',
    about:
      'The address of a Shelly smart plug of any generation. If it has several outputs, plug is the number of the output, from 0. The machine must start automatically when its power is back.',
    params: {},
  },
} as const satisfies Readonly<Record<string, FenceKind>>;

export type FenceKindName = keyof typeof fenceKinds;

export const kindNames = Object.keys(fenceKinds) as readonly FenceKindName[];
