/** The schema of `notify:`, the recipients of messages about the cluster. */
import * as z from 'zod';
import { textOf } from '../../config/grammar/grammar.ts';
import { described, path } from '../../config/schema/fields.ts';
import { variable } from '../../config/schema/password-source.ts';

export const notifyKinds = ['mail', 'ntfy', 'slack', 'mattermost', 'teams', 'webhook', 'command'] as const;

const grammar = (what: string, pattern: RegExp, remedy: string) =>
  textOf({
    code: 'config/bad-notify-target',
    why: (text) => (pattern.test(text) ? undefined : `is not ${what}`),
    remedy,
  });

const mail = grammar(
  'an email address',
  /^[A-Za-z0-9][\w.+-]*@[A-Za-z0-9][A-Za-z0-9.-]*$/,
  'Write one address: admin@example.org.',
);

const url = grammar(
  'a URL',
  /^https?:\/\/[\w.-]+(:\d+)?(\/[\w.~:/?@!,=&%+-]*)?$/,
  'Copy the URL from the service: https://ntfy.sh/my-cluster.',
);

const program = grammar(
  'the path of a program',
  /^\/(?!\/)[\w./-]+$/,
  'Write its path on the nodes: /usr/local/bin/tell.',
);

const target = (address: z.ZodString, about: string, example: string) =>
  described(
    z.union([
      address,
      z.strictObject({ env: described(variable, 'The environment variable with the value.', 'NTFY_TOPIC') }),
      z.strictObject({
        file: described(path('Write the path of a file with the value.'), 'The file with the value.', './topic'),
      }),
    ]),
    about,
    example,
  ).optional();

export const notifySchema = described(
  z.array(
    z
      .strictObject({
        mail: target(
          mail,
          'An email address. The nodes need sendmail (package msmtp-mta or postfix).',
          'admin@example.org',
        ),
        ntfy: target(url, 'A topic of ntfy.', 'https://ntfy.sh/my-cluster'),
        slack: target(url, 'An incoming webhook of Slack.', 'https://hooks.slack.com/services/…'),
        mattermost: target(url, 'An incoming webhook of Mattermost.', 'https://chat.example.org/hooks/…'),
        teams: target(
          url,
          'The URL of a workflow of Microsoft Teams that posts what it receives to a channel.',
          'https://example.api.powerplatform.com/…/workflows/…',
        ),
        webhook: target(url, 'Any URL. It gets JSON with cluster, node and text.', 'https://example.org/cluster'),
        command: target(
          program,
          'A program on the nodes. It gets the name of the cluster and the text.',
          '/usr/local/bin/tell',
        ),
      })
      .check((context) => {
        if (Object.values(context.value).filter((each) => each !== undefined).length === 1) return;
        const params = {
          code: 'config/one-notify-target',
          remedy: 'Write a separate line for each: - mail: admin@example.org.',
        };
        context.issues.push({
          code: 'custom',
          input: context.value,
          message: 'must have exactly one target.',
          params,
        });
      }),
  ),
  'Recipients of messages about failures. The cluster notifies them when a node or the arbiter is lost or returns, a service moves or fails, a node is fenced, a certificate expires soon, or a backup or other work is late. To test it: relais notify --test.',
  [{ mail: 'admin@example.org' }],
);
