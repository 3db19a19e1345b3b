/** The field `jobs:` of a service: commands that run at their times on the node with its address. */
import * as z from 'zod';
import { textOf } from '../../config/grammar/grammar.ts';
import { calendarOfAt, calendarOfEvery } from '../../config/job-times.ts';
import { described, plainName, yesOrNo } from '../../config/schema/fields.ts';
import { runAsShape, runSchema } from './command-line.ts';

const at = textOf({
  code: 'config/bad-job-time',
  why: (text) => (calendarOfAt(text) === undefined ? 'is not a time at which a job can run' : undefined),
  remedy: (text) =>
    text.split(/\s+/).length === 5
      ? 'Write the five fields as in a crontab, without both a day of the month and a weekday: at: "0 7 * * 1-5".'
      : 'Write a time in quotation marks, with or without days: at: "07:00", at: "Mon..Fri 07:00", or the five fields of a crontab.',
});

const every = textOf({
  code: 'config/bad-job-interval',
  why: (text) =>
    calendarOfEvery(text) === undefined
      ? 'is not a number of minutes or hours that divides an hour or a day'
      : undefined,
  pattern: '^[0-9]{1,2} (second|minute|hour)s?$',
  remedy:
    'Write 1, 2, 3, 4, 5, 6, 10, 12, 15, 20 or 30 minutes, or 1, 2, 3, 4, 6, 8 or 12 hours: every: 5 minutes. For once a day: at: "07:00".',
});

const container = textOf({
  code: 'config/bad-job-container',
  why: (text) => (/^[A-Za-z0-9][\w.-]{0,120}$/.test(text) ? undefined : 'is not the name of a container'),
  pattern: '^[A-Za-z0-9][\\w.-]*$',
  remedy: 'Write the name of its stack, a hyphen, and its service in compose.yaml: container: web-app.',
});

const job = z
  .strictObject({
    at: described(
      at,
      'When it runs, in the time zone of the nodes: a time of day with or without days, another calendar event of systemd.time(7), or the five fields of crontab(5).',
      '07:00',
      'Mon..Fri 07:00',
      '*/10 8-18 * * 1-5',
    ).optional(),
    every: described(every, 'How often it runs, instead of at.', '5 minutes').optional(),
    run: described(
      runSchema,
      'The command, as in a shell. Several lines end at the first that fails.',
      'php bin/reminders.php',
    ),
    repeat: described(
      yesOrNo(),
      'Runs it again if a failure cut it off. Only for jobs that do no harm when they do their work twice. Default: no, and relais status reports it.',
      'yes',
    ).optional(),
    container: described(
      container,
      'The container in which it runs, with that container’s sh. user and folder are then those inside of it. Default: on the node itself.',
      'web-app',
    ).optional(),
    ...runAsShape,
  })
  .check((context) => {
    const { at: time, every: interval } = context.value;
    if ((time === undefined) !== (interval === undefined)) return;
    context.issues.push({
      code: 'custom',
      input: context.value,
      message: time === undefined ? 'It is not written when the job runs.' : 'The job has two times: at and every.',
      params: { code: 'config/job-time', remedy: 'Write either at: "07:00" or every: 5 minutes.' },
    });
  });

export const jobsSchema = described(
  z.record(
    plainName('config/bad-job-name', 40, 'Use letters, digits, - and _, beginning with a letter: reminders.'),
    job,
  ),
  'Commands that run at their times on the node that has the address, each with a name that you choose: what a crontab is on a single server.',
  { reminders: { at: '07:00', run: 'php bin/reminders.php' } },
);

export type JobsContent = z.output<typeof jobsSchema>;
