/** Clocks of the nodes and the arbiter that differ. The controller's own only helps to say which one is wrong. */
import { arbiterHost } from '../../../config/cluster-config.ts';
import { warning } from '../../../diagnostic/diagnostic.ts';
import { type ClockOffset, describeGap, gapMs, medianClock } from '../../clock-offset.ts';
import type { Find } from '../judged.ts';

/** A hardware clock may be off by a second or two after a boot, until the time service has answered. */
const maxGapMs = 5000;

export const wrongClocks: Find = ({ config, answers, arbiterClock }) => {
  const machines = [
    ...config.nodes.map(({ name, place }) => {
      const answer = answers.get(name);
      return { host: name, title: name, place, offset: answer?.kind === 'reached' ? answer.clockOffset : undefined };
    }),
    { host: arbiterHost, title: 'the arbiter', place: config.arbiter?.place, offset: arbiterClock },
  ].flatMap(({ offset, ...machine }) => (offset === undefined ? [] : [{ ...machine, offset }]));
  const median = medianClock(machines.map(({ offset }) => offset));
  const errorMs = (offset: ClockOffset): number => Math.abs(gapMs(offset, median));
  return machines.flatMap(({ host, title, place, offset }) => {
    const better = machines.find(
      (other) => Math.abs(gapMs(offset, other.offset)) > maxGapMs && errorMs(other.offset) <= errorMs(offset),
    );
    if (better === undefined) return [];
    return warning('status/clock', {
      message: `The clock of ${title} is ${describeGap(gapMs(offset, better.offset))} that of ${better.title}. Jobs, backups and certificates depend on the time.`,
      remedy: `Type on both: timedatectl. Where the clock is not synchronized, allow outgoing UDP 123, and type: apt install chrony && systemctl restart chrony`,
      host,
      place,
    });
  });
};
