/** A node that thrashes: long before the kernel kills a program, it reads the code of all from the disk again and again. */
import { warning } from '../../diagnostic/diagnostic.ts';
import type { Find } from '../../work/status/judged.ts';

/** Both must hold. A database may fill the memory without harm, and one service at its own limit stalls on a machine with room. */
const scarce = { availableShare: 0.1, stalledPercent: 10 };

export const scarceMemory: Find = ({ config, answers }) =>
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
