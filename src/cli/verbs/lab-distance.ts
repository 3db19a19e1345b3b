/** `relais lab distance`: the delay and loss between the places of a lab. */
import { InvalidArgumentError } from 'commander';
import { meantLab } from '../meant-lab.ts';
import type { Verb } from '../verb.ts';

interface Options {
  readonly name?: string;
  readonly jitter?: number;
  readonly loss?: number;
}

const upTo =
  (most: number) =>
  (text: string): number => {
    if (/^\d+(\.\d+)?$/.test(text) && Number(text) <= most) return Number(text);
    throw new InvalidArgumentError(`Write a number from 0 to ${most}, without a unit.`);
  };

export const labDistance: Verb = (group, cliContext) => {
  group
    .command('distance')
    .summary('set the delay and loss between the places of a lab')
    .argument('<ms>', 'time for a round trip; a new lab has 20', upTo(2000))
    .option('--jitter <ms>', 'add up to this time to each packet', upTo(1000))
    .option('--loss <percent>', 'lose this share of the packets', upTo(100))
    .option('--name <name>', 'name of the lab, if there are several')
    .action(async (roundTripMs: number, { name, jitter: jitterMs = 0, loss: lossPercent = 0 }: Options) => {
      const { setDistance } = await import('../../extras/lab/sites/routes.ts');
      const { distanceText } = await import('../lab-status-text.ts');
      const distance = { roundTripMs, jitterMs, lossPercent };
      await setDistance(await meantLab(name, cliContext), distance);
      cliContext.err(`Now ${distanceText(distance)}.\n`);
    });
};
