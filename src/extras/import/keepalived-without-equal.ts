/** Reports settings of a keepalived.conf that a cluster does not have, or has in another form. */
import { type Diagnostic, note, warning } from '../../diagnostic/diagnostic.ts';
import type {
  KeepalivedConf,
  Notify,
  Statement,
  SyncGroup,
  Tracked,
  VirtualAddress,
  VrrpInstance,
  Word,
} from './keepalived/conf.ts';

/** @param preferred instances that have a preferred node in the result */
export const withoutEqual = (conf: KeepalivedConf, preferred: ReadonlySet<VrrpInstance>): readonly Diagnostic[] => [
  ...conf.globalDefs.flatMap(ofGlobal),
  ...conf.instances.flatMap((instance) => ofInstance(instance, conf, preferred.has(instance))),
  ...conf.syncGroups.flatMap((group) => ofGroup(group, conf)),
  ...conf.staticAddresses.map(({ address }) =>
    note('import/static-address', {
      message: `${address.text} belongs to this machine, so the cluster does not manage it.`,
      remedy: 'Add it to the machine’s own network configuration. relais does not change that.',
      place: address.place,
    }),
  ),
  // A process is reported where it is tracked.
  ...conf.others
    .filter(({ name }) => name.text !== 'vrrp_track_process')
    .map(({ name }) =>
      warning('import/no-equal', {
        message: `${name.text} has no equivalent in relais.yaml.`,
        remedy:
          name.text === 'virtual_server'
            ? 'For load balancing, add haproxy (ocf:heartbeat:haproxy) or ldirectord (ocf:heartbeat:ldirectord) under resources.'
            : 'It is left out. Check whether you need it.',
        place: name.place,
      }),
    ),
];

const ofInstance = (instance: VrrpInstance, conf: KeepalivedConf, preferred: boolean): readonly Diagnostic[] => [
  ...ofNoAddress(instance),
  ...(preferred ? [] : ofPriority(instance)),
  ...ofInterfaceAlone(instance),
  ...ofDelay(instance, preferred),
  ...ofMaster(instance),
  ...[...instance.addresses, ...instance.excludedAddresses].flatMap(ofAddress),
  ...ofSettings(instance.settings, conf),
  ...instance.trackScripts.map((tracked) => ofScript(tracked, conf)),
  ...instance.trackInterfaces.map(({ name }) => ofInterface(name)),
  ...ofNotify(instance.notify),
  ...[...instance.routes, ...instance.rules].map(ofRoute),
  ...(instance.authentication?.type === undefined
    ? []
    : [
        note('import/not-needed', {
          message: 'The VRRP password is not needed. relais creates a key for Corosync instead.',
          remedy: 'Nothing to do.',
          place: instance.authentication.type.place,
        }),
      ]),
];

const ofNoAddress = ({ name, addresses, excludedAddresses }: VrrpInstance): readonly Diagnostic[] =>
  addresses.length + excludedAddresses.length > 0
    ? []
    : [
        warning('import/no-address', {
          message: `${name.text} has no addresses, so it is left out.`,
          remedy: 'If its scripts must run on one node, add a resource for them under resources.',
          place: name.place,
        }),
      ];

/** IPaddr2 finds the interface by itself if the prefix length is known. */
const ofInterfaceAlone = (instance: VrrpInstance): readonly Diagnostic[] => {
  const { interface: given, addresses, excludedAddresses } = instance;
  const without = [...addresses, ...excludedAddresses].filter((address) => nicOf(address, instance) === undefined);
  if (given === undefined || without.length === 0) return [];
  const all = without.map(({ address }) => address.text).join(', ');
  return [
    note('import/interface', {
      message: `The interface ${given.text} is left out. IPaddr2 finds the interface by the network of ${all}.`,
      remedy: `If no interface or several are in this network, add it: address: { ip: …, nic: ${given.text} }, or nic in the params of IPaddr2.`,
      place: given.place,
    }),
  ];
};

const ofDelay = ({ name, preemptDelaySeconds }: VrrpInstance, preferred: boolean): readonly Diagnostic[] => {
  if (preemptDelaySeconds === undefined || Number(preemptDelaySeconds.text) === 0) return [];
  return [
    note('import/no-equal', {
      message: `preempt_delay ${preemptDelaySeconds.text} has no equivalent: ${preferred ? `${name.text} returns as soon as its node is back` : 'a cluster does not delay moves'}.`,
      remedy: preferred
        ? 'If it must not return by itself, remove prefer: and move it back by hand.'
        : 'Nothing to do. Without a preferred node it stays where it is.',
      place: preemptDelaySeconds.place,
    }),
  ];
};

const ofMaster = ({ name, state, noPreempt }: VrrpInstance): readonly Diagnostic[] =>
  noPreempt === undefined || state?.text !== 'MASTER'
    ? []
    : [
        note('import/nopreempt-ignored', {
          message: `keepalived ignores nopreempt if the state is MASTER, so ${name.text} returns to this machine.`,
          remedy: 'If it must not return by itself, remove prefer: or the location constraint.',
          place: noPreempt.place,
        }),
      ];

/** With nopreempt, an address stays where it is, like the resources of a cluster. */
const ofPriority = ({ name, priority, state, noPreempt }: VrrpInstance): readonly Diagnostic[] => {
  const given = priority ?? state;
  if (given === undefined || (noPreempt !== undefined && state?.text !== 'MASTER')) return [];
  return [
    note('import/priority', {
      message: `The preferred node of ${name.text} is unknown: ${given.text} alone does not tell it without the files of the other machines.`,
      remedy:
        'To set a preferred node, add prefer: to the service, or a location constraint for the group of addresses. Without one, it stays where it is.',
      place: given.place,
    }),
  ];
};

const ofAddress = ({ address, label, scope, broadcast, peer, others }: VirtualAddress): readonly Diagnostic[] =>
  [label, scope, broadcast, peer, ...others].flatMap((word) =>
    word === undefined
      ? []
      : word === broadcast && word.text.split(' ').at(-1) === address.text.split('/')[0]
        ? [
            note('import/address-detail', {
              message: `${word.text} is left out. It is wrong: this is the address itself, not the broadcast address of its network.`,
              remedy: 'Nothing to do. Do not add it again.',
              place: word.place,
            }),
          ]
        : [
            note('import/address-detail', {
              message: `${word.text} is left out. IPaddr2 finds the settings of an address by its network.`,
              remedy: 'If you need it, add it as a parameter of ocf:heartbeat:IPaddr2: iflabel, broadcast, …',
              place: word.place,
            }),
          ],
  );

const ofSettings = (settings: readonly Statement[], conf: KeepalivedConf): readonly Diagnostic[] =>
  settings.flatMap(({ name, block = [] }) => {
    if (name.text === 'track_process') return block.map((line) => ofProcess(line.name, conf));
    if (name.text === 'track_file' || name.text === 'track_bfd')
      return warning('import/no-equal', {
        message: `${name.text} is left out, so the address does not move for it.`,
        remedy: 'To move the address by hand: relais standby NODE. For another check, add a resource with a monitor.',
        place: name.place,
      });
    return note('import/no-equal', {
      message: `${name.text} is a VRRP setting and has no equivalent in a cluster.`,
      remedy: 'Nothing to do.',
      place: name.place,
    });
  });

const ofProcess = ({ text, place }: Word, { others }: KeepalivedConf): Diagnostic => {
  const tracked = others.find(({ name, values }) => name.text === 'vrrp_track_process' && values[0]?.text === text);
  const process = tracked?.block?.findLast(({ name }) => name.text === 'process')?.values[0]?.text ?? text;
  return warning('import/track-process', {
    message: `keepalived moves the address when ${process} does not run. The cluster does that only for a program that the service names.`,
    remedy:
      remedyForServer(process) ??
      'Add the systemd unit of the program to the service: unit: NAME. relais then checks its health.',
    place,
  });
};

/** @param words name a program, perhaps among other things */
const remedyForServer = (words: string): string | undefined => {
  const [, title, field] = servers.find(([sign]) => sign.test(words)) ?? [];
  return title && `Let relais manage ${title}: add ${field} to the service. relais then checks its health.`;
};

const servers = [
  [/apache|httpd/, 'Apache', 'apache: { sites: … }'],
  [/nginx/, 'nginx', 'nginx: { sites: … }'],
  [/haproxy/, 'HAProxy', 'haproxy:'],
] as const;

const ofGroup = (group: SyncGroup, conf: KeepalivedConf): readonly Diagnostic[] => [
  ...group.trackScripts.map((tracked) => ofScript(tracked, conf)),
  ...ofSettings(group.settings, conf),
  ...group.trackInterfaces.map(({ name }) => ofInterface(name)),
  ...ofNotify(group.notify),
];

const ofScript = ({ name }: Tracked, { scripts }: KeepalivedConf): Diagnostic => {
  const script = scripts.find((each) => each.name.text === name.text)?.script?.text ?? '';
  return warning('import/track-script', {
    message: `The script ${name.text} has no equivalent: a cluster checks the resource itself.`,
    remedy:
      remedyForServer(`${name.text} ${script}`) ??
      'Add the program that the script checks as a resource with a monitor, and a colocation with the address.',
    place: name.place,
    ...(script !== '' && { detail: script }),
  });
};

const ofInterface = ({ text, place }: Word): Diagnostic =>
  warning('import/track-interface', {
    message: `keepalived checks the interface ${text}. The cluster’s monitor only checks that the address exists.`,
    remedy: `To check the interface too, add a clone of ocf:heartbeat:ethmonitor with interface: ${text}, and a location rule for its attribute.`,
    place,
  });

const ofNotify = (notify: readonly Notify[]): readonly Diagnostic[] =>
  notify.map(({ command }) =>
    warning('import/notify', {
      message: `The notify script ${command.text} has no exact equivalent.`,
      remedy:
        'For notifications, add an alert under alerts: with a script that reads the CRM_alert_… variables. For a program that must run with the address, add a resource.',
      place: command.place,
    }),
  );

const ofRoute = ({ name }: Statement): Diagnostic =>
  warning('import/route', {
    message: `The route or rule ${name.text} is left out.`,
    remedy: 'If you need it, add ocf:heartbeat:Route under resources, in a group with the address.',
    place: name.place,
  });

/** Returns the valid mail addresses without repetitions. */
export const mailsOf = ({ globalDefs }: KeepalivedConf): readonly string[] => [
  ...new Set(
    globalDefs.flatMap(({ name, values, block = [] }) =>
      name.text === 'notification_email'
        ? [...values, ...block.flatMap((each) => [each.name, ...each.values])]
            .map(({ text }) => text.replaceAll(/[<>"]/g, ''))
            .filter((text) => isMail.test(text))
        : [],
    ),
  ),
];

const isMail = /^[A-Za-z0-9][\w.+-]*@[A-Za-z0-9][A-Za-z0-9.-]*$/;

/** Says nothing about router_id and notification_email, because their values are used in the result. */
const ofGlobal = (statement: Statement): readonly Diagnostic[] => {
  const { text, place } = statement.name;
  if (text === 'router_id' || text === 'notification_email') return [];
  if (/^(notification_email_from|smtp_|no_(checker_emails|email_faults)$)/.test(text)) {
    return [
      note('import/no-equal', {
        message: `${text} is left out. The nodes send mail with their own sendmail program.`,
        remedy:
          'Configure it on the nodes, for example msmtp-mta with your mail server. To test it: relais notify --test',
        place,
      }),
    ];
  }
  // script_user and *_script_timeout do not start scripts.
  if (/_script$|fifo$/.test(text)) {
    return [
      warning('import/no-equal', {
        message: `${text} has no equivalent, so its script does not run in the cluster.`,
        remedy: 'For notifications, add an alert under alerts:. For other programs, use a systemd unit.',
        place,
      }),
    ];
  }
  return [
    note('import/no-equal', {
      message: `${text} is a setting of keepalived itself and has no equivalent in a cluster.`,
      remedy: 'Nothing to do.',
      place,
    }),
  ];
};

/** Returns the interface of the address. Uses the interface of its instance only if the prefix length is missing, because IPaddr2 cannot find it then. */
export const nicOf = ({ device, prefix }: VirtualAddress, instance: VrrpInstance): string | undefined =>
  device?.text ?? (prefix === undefined ? instance.interface?.text : undefined);
