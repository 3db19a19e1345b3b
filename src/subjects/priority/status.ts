/** The part of `relais status` about memory. */
import { look } from '../../command/command.ts';
import { defineFact, type FactValues } from '../../facts/fact.ts';
import type { StatusPart } from '../status-part.ts';
import { scarceMemory } from './findings.ts';

const facts = {
  /** Undefined on a kernel without pressure stall information. */
  memoryPressure: defineFact<Readonly<Record<'totalMb' | 'availableMb' | 'stalledPercent', number>> | undefined>({
    name: 'memory-pressure',
    ask: look(
      'for my $path (@ARGV) { open my $file, "<", $path or return; print grep { /^(Mem|some)/ } <$file> }',
      '/proc/meminfo',
      '/proc/pressure/memory',
    ),
    read: ({ stdout }) => {
      const numberAfter = (label: string): number => Number(new RegExp(`${label} *(\\d+)`).exec(stdout)?.[1]);
      const megabytes = (label: string): number => Math.round(numberAfter(label) / 1024);
      const found = {
        totalMb: megabytes('MemTotal:'),
        availableMb: megabytes('MemAvailable:'),
        stalledPercent: numberAfter('avg60='),
      };
      return Object.values(found).every(Number.isFinite) ? found : undefined;
    },
  }),
};

declare module '../../work/status/observed.ts' {
  interface SubjectAnswers extends FactValues<typeof facts> {}
}

export const status: StatusPart = {
  facts,
  findings: { address: [scarceMemory] },
  afterApply: { lasts: ['status/memory-scarce'] },
  meanings: {
    Nodes: [['status/memory-scarce', 'a node is slow, because it is [out of memory](safety.md#limits-of-a-machine)']],
  },
};
