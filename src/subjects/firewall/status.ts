/** The part of `relais status` about the conntrack table. An admin's own firewall fills it, too, so every node is asked. */
import { look } from '../../command/command.ts';
import { defineFact, type FactValues } from '../../facts/fact.ts';
import type { StatusPart } from '../status-part.ts';
import { fullTables } from './findings.ts';

const facts = {
  /** Undefined where the kernel tracks nothing, or has no limit. */
  conntrack: defineFact<{ readonly count: number; readonly max: number } | undefined>({
    name: 'conntrack',
    ask: look(
      'for my $path (@ARGV) { open my $file, "<", $path or return; print scalar <$file> }',
      ...['count', 'max'].map((name) => `/proc/sys/net/netfilter/nf_conntrack_${name}`),
    ),
    read: ({ stdout }) => {
      const [, count, max] = /^(\d{1,10})\n([1-9]\d{0,9})$/.exec(stdout.trim()) ?? [];
      return max === undefined ? undefined : { count: Number(count), max: Number(max) };
    },
  }),
};

declare module '../../work/status/observed.ts' {
  interface SubjectAnswers extends FactValues<typeof facts> {}
}

export const status: StatusPart = {
  facts,
  findings: { address: [fullTables] },
  afterApply: { lasts: ['status/conntrack-full'] },
  meanings: {
    Nodes: [['status/conntrack-full', 'the [conntrack table](safety.md#limits-of-a-machine) is at least 80 % full']],
  },
};
