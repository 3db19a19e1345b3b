/** The field `workers:` of a service: programs without a port that run all the time. */
import * as z from 'zod';
import { described, isYes, plainName, yesOrNo } from '../../config/schema/fields.ts';
import type { WorkerConfig } from '../../config/worker-config.ts';
import type { Place } from '../../diagnostic/diagnostic.ts';
import { codeOf, commandLineOf, runAsShape, runSchema, type Surroundings } from '../jobs/command-line.ts';
import { unitName } from '../websites/unit/unit.ts';

const worker = z
  .strictObject({
    run: described(
      runSchema,
      'The command, as in a shell. It stays in the foreground, and is started again when it ends.',
      'php artisan queue:work',
    ).optional(),
    unit: described(
      unitName(),
      'A systemd service that already exists on the nodes, instead of run.',
      'sidekiq',
    ).optional(),
    everywhere: described(
      yesOrNo(),
      'Runs it on every node. Default: no, only on the node with the address.',
      'yes',
    ).optional(),
    ...runAsShape,
  })
  .check((context) => {
    const { run, unit, site, user, folder } = context.value;
    const refuse = (message: string, remedy: string): void => {
      const params = { code: 'config/worker-program', remedy };
      context.issues.push({ code: 'custom', input: context.value, message, params });
    };
    const either = 'Write either run: php artisan queue:work or unit: sidekiq.';
    if (run === undefined && unit === undefined) refuse('It is not written what the worker runs.', either);
    else if (run !== undefined && unit !== undefined) refuse('The worker has two programs: run and unit.', either);
    else if (unit !== undefined && (site ?? user ?? folder) !== undefined)
      refuse('The unit itself says who runs it, and where.', 'Remove site, user and folder, or use run: instead.');
  });

export const workersSchema = described(
  z.record(
    plainName('config/bad-worker-name', 40, 'Use letters, digits, - and _, beginning with a letter: queue.'),
    worker,
  ),
  'Programs without a port that run all the time on the node that has the address, or on every node, each with a name that you choose. If one fails, visitors stay where they are.',
  { queue: { run: 'php artisan queue:work' } },
);

/** The name of a unit does not begin with relais: it keeps running when relais leaves. */
export const workerConfigsOf = (
  content: z.output<typeof workersSchema> | undefined,
  around: Surroundings,
  placeOf: (worker: string) => Place,
): readonly WorkerConfig[] | undefined =>
  content &&
  Object.entries(content).map(([name, { run, unit, everywhere, ...runAs }]) => {
    const command = run === undefined ? undefined : commandLineOf(run, runAs, around);
    const all = codeOf(around);
    const own = all.filter(({ folder }) => command !== undefined && folder === command.folder);
    return {
      name,
      unit: unit?.replace(/(\.service)?$/, '.service') ?? `worker-${around.name}:${name}.service`,
      command,
      // A unit, or a command in another folder, may use any code of the service.
      reads: (own.length > 0 ? own : all).flatMap(({ folder, environment }) =>
        [folder ?? [], environment ?? []].flat(),
      ),
      everywhere: isYes(everywhere),
      place: placeOf(name),
    };
  });
