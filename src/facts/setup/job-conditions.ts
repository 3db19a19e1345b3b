/** Puts a condition before cron jobs, so that they run only on the machine that has the service address. */
import type * as z from 'zod';
import { programText } from '../../command/program-text.ts';
import type { settingsSchema } from '../../contracts/follow.ts';

export const guardFile = '/usr/local/bin/only-beside';

export const guardProgram = programText(import.meta.url, './only-beside.sh');

/** Takes the conditions away. Its parameter is `kept` where jobs run as before, and `other` where they end. */
export const removeConditions = programText(import.meta.url, './remove-conditions.sh');

/** The same for the service of a timer: a file in its folder `.d`. */
export const guardedService = (
  address: string,
): string => `# Made by relais twin: a timer starts this service only on the machine that has the service address.
# Delete this file if the service looks after its own machine.
[Service]
ExecCondition=${guardFile} ${address}
`;

/** At boot, no machine has the address yet. */
const time = String.raw`(?:@(?!reboot)\w+|[\d*]\S*(?:[ \t]+\S+){4})[ \t]+`;

/** certbot and run-parts(8) look after their own machine. */
const crontabLine = (user: string): string =>
  String.raw`^([ \t]*${time}${user})(?!.*\b(?:certbot|run-parts|only-beside)\b)(\S.*)`;

/**
 * In `files`, the condition goes between the two groups of each `job`, which is matched line by line. Python reads these expressions, too.
 * A program in another language than sh can't get one.
 */
export const conditionsFor = (address: string): z.output<typeof settingsSchema>['jobs']['kinds'] => {
  const guard = `${guardFile} ${address} || exit 0`;
  return [
    {
      files: String.raw`/etc/crontab|/etc/cron\.d/[\w-]+`,
      job: crontabLine(String.raw`\S+[ \t]+`),
      condition: `${guard}; `,
    },
    { files: '/var/spool/cron/crontabs/[^/]+', job: crontabLine(''), condition: `${guard}; ` },
    {
      files: String.raw`/etc/cron\.\w+ly/[\w-]+`,
      job: String.raw`(?<![\s\S])(#![ \t]*/\S*[/ ](?:ba|da|)sh\b.*\n)(?![\s\S]*only-beside)()`,
      condition: `${guard}\n`,
    },
  ];
};

const kindOf = (file: string, address: string) =>
  conditionsFor(address).find(({ files }) => new RegExp(`^(?:${files})$`).test(file));

export const isJobFile = (file: string): boolean => kindOf(file, '') !== undefined;

/** @returns the file's new text */
export const guardJobs = (file: string, text: string, address: string): string =>
  text.includes(guardFile) ? text : (withCondition(file, text, undefined, address) ?? text);

/**
 * A command that the other node runs without the condition stays as it is: it looks after its own machine. A spare decides in the same way, in
 * setup/follow/jobs.py.
 * @param there the same file on the other node. @returns undefined if it can't get the condition
 */
export const withCondition = (
  file: string,
  text: string,
  there: string | undefined,
  address: string,
): string | undefined => {
  const kind = kindOf(file, address);
  if (kind === undefined) return text;
  const job = new RegExp(kind.job, 'gm');
  const onBoth = new Set([...(there ?? '').matchAll(job)].map(([, , command]) => command));
  const guarded = text.replaceAll(job, (all, start, command) =>
    onBoth.has(command) ? all : `${start}${kind.condition}${command}`,
  );
  const isUnguardedProgram = kind.condition.endsWith('\n') && !guarded.includes(guardFile);
  return isUnguardedProgram && (there === undefined || there.includes(guardFile)) ? undefined : guarded;
};
