import { assert, expect, it } from 'vitest';
import { app, stackOf } from '../../../test/compose/stack-of.ts';
import { desiredState } from '../../plan/desired.ts';
import { withoutContent } from '../service-kind.ts';

it('follows keep-deleted and except, and leaves out the volumes of a database server', () => {
  const { config, text } = stackOf(
    `${app('volumes: [media:/m]')}  db: { image: "mongo:8", volumes: [data:/data/db, media:/m:ro] }\n`,
    'volumes: { media: sync, data: sync }',
    {},
    'sync: [{ folder: /srv/volumes/shop, except: [tmp], keep-deleted: 9 days }]',
  );
  assert(config, text);
  const elements = desiredState(config, withoutContent).nodes.get('web1');
  const file = elements?.get('file /etc/relais/volume-versions/shop.json');
  assert(file?.kind === 'file' && typeof file.content === 'string');
  expect(JSON.parse(file.content)).toEqual({ keepDays: 9, except: ['tmp', '/data'] });
});
