/** The part of `relais status` about memory. Long before the kernel kills a program, it reads their code from the disk again and again. */
import { look } from '../../command/command.ts';
import { warning } from '../../diagnostic/diagnostic.ts';
import { defineFact, type FactValues } from '../../facts/fact.ts';
import type { Find } from '../../work/status/judged.ts';
import { inMessage, type StatusPart } from '../status-part.ts';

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

/** Both must hold. A database may fill the memory without harm, and one service at its own limit stalls on a machine with room. */
const scarce = { availableShare: 0.1, stalledPercent: 10 };

const scarceMemory: Find = ({ config, answers }) =>
  config.nodes.flatMap(({ name, place }) => {
    const answer = answers.get(name);
    if (answer?.kind !== 'reached' || answer.memoryPressure === undefined) return [];
    const { totalMb, availableMb, stalledPercent } = answer.memoryPressure;
    if (availableMb >= scarce.availableShare * totalMb || stalledPercent < scarce.stalledPercent) return [];
    return warning('status/memory-scarce', {
      message: `${name} is running out of memory: ${availableMb} of ${totalMb} MB are available, and programs have waited for memory during ${stalledPercent} % of the last minute.`,
      remedy: `Add memory, or stop a program. To see the largest ones, type on ${name}: ps -eo rss,args --sort=-rss | head`,
      host: name,
      place,
    });
  });

export const status: StatusPart = {
  facts,
  findings: { address: [scarceMemory] },
  afterApply: { lasts: ['status/memory-scarce'] },
  meanings: {
    Nodes: [
      [
        'status/memory-scarce',
        'a node is slow, because it is [out of memory](safety.md#limits-of-a-machine)',
        inMessage,
      ],
    ],
  },
};
