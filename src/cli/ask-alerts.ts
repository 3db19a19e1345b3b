/** Asks where alerts go, for `relais init` and `relais twin`, and tries the answer. */
import { sendTest } from '../actions/send-notice.ts';
import { alertTargetOf } from '../config/upkeep-lines.ts';
import { ask, given, output, problemOf } from './ask-one.ts';
import { log, select } from './prompts.ts';

/** @returns '' for nobody. @throws Cancelled */
export const askAlerts = async (): Promise<string> => {
  const answer = await ask(
    'Who gets an alert when a machine or a backup fails? A mail address, or a URL of ntfy, Slack, Mattermost or Teams',
    { placeholder: 'leave empty for nobody' },
    (notify) => problemOf({ notify }),
  );
  if (answer === '') return '';
  const { kind, target } = alertTargetOf(answer);
  if (kind === 'mail' || kind === 'command') {
    log.info(
      `The apply sends a test alert from each node.${kind === 'mail' ? ' They need a sendmail: package msmtp-mta or postfix.' : ''}`,
      { output },
    );
    return answer;
  }
  const failure = await sendTest(kind, target);
  const choice = await select({
    message:
      failure === undefined
        ? 'A test alert was sent. Has it arrived?'
        : `The test alert failed: ${failure} Keep this URL?`,
    initialValue: failure === undefined ? 'keep' : 'again',
    options: [
      { value: 'keep', label: 'yes' },
      { value: 'again', label: 'no', hint: 'enter another one' },
    ],
    output,
  });
  return given(choice) === 'keep' ? answer : await askAlerts();
};
