/** `migrate:` of a site, or of a service with a unit or a stack. */
import * as z from 'zod';
import type { Place } from '../../diagnostic/diagnostic.ts';
import { textOf } from '../grammar/grammar.ts';
import { described } from './fields.ts';

const example = 'php artisan migrate --force';

const run = described(
  textOf({
    code: 'config/bad-migrate-command',
    hasLines: true,
    why: (text) => {
      if (/^\s*(yes|no|on|off)?\s*$/.test(text)) return 'is not a command';
      return text.length > 2000 ? 'is longer than 2000 characters' : undefined;
    },
    remedy: `Write a few lines as in a shell, without tabs: migrate: ${example}`,
  }),
  'The command, for sh.',
  example,
);

const container = described(
  textOf({
    code: 'config/bad-migrate-container',
    why: (text) => (/^[A-Za-z0-9][\w.-]{0,62}$/.test(text) ? undefined : 'is not the name of a service of Compose'),
    remedy: 'Write its name as in compose.yaml: container: app',
  }),
  'The service of compose.yaml in whose image it runs. Default: the one that gets the visitors.',
  'app',
);

export const migrateSchema = described(
  z.union([run, z.strictObject({ run, container: container.optional() })]),
  'A command for database migrations. It runs once for each new version of the folder or stack: on the primary, after a backup, and before that version gets traffic.',
  example,
);

export interface MigrateConfig {
  /** Absent for that of the service itself. */
  readonly site: string | undefined;
  readonly run: string;
  readonly container?: string | undefined;
  readonly place: Place;
}

export const makeMigrate = (
  content: z.output<typeof migrateSchema> | undefined,
  site: string | undefined,
  place: () => Place,
): readonly MigrateConfig[] =>
  content === undefined
    ? []
    : [{ site, ...(typeof content === 'string' ? { run: content } : content), place: place() }];
