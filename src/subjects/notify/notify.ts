/** `notify:` sends a notice when something happens to the cluster: by mail, to a phone, to a chat, or through a command. */
import type { Check } from '../../checks/check.ts';
import { fault } from '../../diagnostic/diagnostic.ts';
import { scriptsFact } from '../../facts/files.ts';
import { assistants, emptyInventory } from '../lifecycle.ts';
import type { Subject } from '../subject.ts';
import { firstAlert } from './first-alert.ts';
import { notifyAlerts, notifyElements, notifyPackages } from './notify-elements.ts';

/** Programs that `notify` needs on every node: the admin's own command, or a configured sendmail(8). */
const notifyPrograms: Check = {
  id: 'notify-programs',
  title: 'alerts can be sent',
  run: async ({ config, nodes, options }) => {
    const wanted = config.notify.flatMap(({ kind, target, place }) => {
      if (kind === 'mail') return [{ program: '/usr/sbin/sendmail', place }];
      return kind === 'command' && target.kind === 'secret' ? [{ program: target.reveal(), place }] : [];
    });
    if (wanted.length === 0) return [];
    const fact = scriptsFact([...new Set(wanted.map(({ program }) => program))]);
    const seen = await Promise.all(
      nodes.map(async ({ node, host }) => {
        const [answer] = await host.ask([fact.ask], options);
        return { node, scripts: answer === undefined ? undefined : fact.read(answer) };
      }),
    );
    return wanted.flatMap(({ program, place }) => {
      const lacking = seen.filter(({ scripts }) => (scripts?.get(program)?.state ?? 'runs') !== 'runs');
      const names = lacking.map(({ node }) => node.name).join(' and ');
      const about = { place, host: lacking[0]?.node.name ?? '' };
      if (lacking.length === 0) return [];
      const isMail = program === '/usr/sbin/sendmail';
      return [
        fault('check/notify-program', {
          ...about,
          message: `${isMail ? `${names} can’t send mail, because ${program} is missing` : `${program} can’t be run on ${names}`}. Nobody would get messages.`,
          remedy: isMail
            ? `Type on ${names}: apt-get install msmtp-mta. Then write your mail server into /etc/msmtprc there. To test it: relais notify --test`
            : `Copy it to ${names}, and make it executable for all (mode 755).`,
        }),
      ];
    });
  },
};

export const notify: Subject = {
  name: 'notify',
  title: '[alerts](monitoring.md)',
  packages: notifyPackages,
  elements: notifyElements,
  alerts: notifyAlerts,
  checks: [notifyPrograms],
  trial: firstAlert,
  inventory: (config) => ({
    ...emptyInventory,
    units: config.notify.length === 0 ? [] : assistants('relais-notify-*'),
  }),
  beforeMove: 'nothing',
  newKeys: 'nothing',
  standalone: {
    summary: 'they end',
    parts: () => [],
    ends: (config) => (config.notify.length === 0 ? [] : ['alerts (notify:)']),
  },
  status: 'nothing',
};
