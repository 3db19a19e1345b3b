/**
 * Every verb, in the order of the help. A new one is a file in verbs/, what it does in src/actions/, and a line here, tested in test/command-line.long.test.ts.
 * Verb files import heavy modules only inside their action, to start quickly.
 */

import type { Verb } from './verb.ts';
import { apply } from './verbs/apply.ts';
import { backup } from './verbs/backup.ts';
import { ca } from './verbs/ca.ts';
import { check } from './verbs/check.ts';
import { completion } from './verbs/completion.ts';
import { adopt, exec, restart } from './verbs/containers.ts';
import { convert } from './verbs/convert.ts';
import { drill } from './verbs/drill.ts';
import { files } from './verbs/files.ts';
import { history } from './verbs/history.ts';
import { importVerb } from './verbs/import.ts';
import { init } from './verbs/init.ts';
import { lab } from './verbs/lab.ts';
import { leave } from './verbs/leave.ts';
import { level } from './verbs/level.ts';
import { logs } from './verbs/logs.ts';
import { migration } from './verbs/migration.ts';
import { notify } from './verbs/notify.ts';
import { plan } from './verbs/plan.ts';
import { maintenance, move, reboot, resume, standby } from './verbs/planned-work.ts';
import { recover } from './verbs/recover.ts';
import { render } from './verbs/render.ts';
import { report } from './verbs/report.ts';
import { restore } from './verbs/restore.ts';
import { rollback } from './verbs/rollback.ts';
import { rotateKey } from './verbs/rotate-key.ts';
import { schema } from './verbs/schema.ts';
import { status } from './verbs/status.ts';
import { tables } from './verbs/tables.ts';
import { twin } from './verbs/twin.ts';
import { upgrade } from './verbs/upgrade.ts';
import { web } from './verbs/web.ts';
import { why } from './verbs/why.ts';

export const verbsByHeading: Readonly<Record<string, readonly Verb[]>> = {
  'Set up and deploy:': [init, check, plan, apply, history, rollback, migration],
  'Take over what runs, or leave:': [twin, adopt, importVerb, leave],
  'Monitor and troubleshoot:': [status, why, logs, recover, web, report],
  'Maintain:': [move, standby, resume, reboot, maintenance, upgrade, level, exec, restart, tables, rotateKey],
  'Back up and restore:': [backup, files, restore],
  'Test failover and alerts:': [lab, drill, notify],
  'Other:': [ca, render, convert, schema, completion],
};
