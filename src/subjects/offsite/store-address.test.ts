import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { readStore } from './store-address.ts';

it.each([
  ['sftp://backup@192.0.2.50/shop/', { kind: 'sftp', user: 'backup', host: '192.0.2.50', port: 22, path: 'shop' }],
  ['sftp://u1@box.example.org:23//srv/shop', { port: 23, path: '/srv/shop' }],
  ['sftp://u1@[2001:db8::5]/shop', { host: '2001:db8::5' }],
  ['s3://s3.example.org/bucket/shop', { kind: 's3', port: 443, url: 's3:https://s3.example.org/bucket/shop' }],
  ['s3+http://192.0.2.50:9000/bucket', { port: 9000, url: 's3:http://192.0.2.50:9000/bucket' }],
  [
    'arbiter://[2001:db8::5]:2222/shop',
    { kind: 'arbiter', cluster: 'shop', name: 'arbiter://[2001:db8::5]:2222/shop' },
  ],
])('reads %s', (text, store) => expect(readStore(text)).toMatchObject(store));

it.each([
  ['sftp://backup:secret@192.0.2.50/shop', 'has a password'],
  ['sftp://192.0.2.50/shop', 'does not name the user'],
  ['sftp://backup@192.0.2.50', 'is not a store with a folder'],
  ['sftp://backup@192.0.2.50/../shop', 'is not a store with a folder'],
  ['sftp://backup@192.0.2.50:70000/shop', 'port'],
  ['s3://key@s3.example.org/bucket', 'names a user'],
  ['arbiter://192.0.2.50/a/b', 'name of a cluster'],
])('says why %s is no store', (text, why) => expect(readStore(text)).toContain(why));

it('accepts nothing that ssh or restic would read as an option or as two words', async () => {
  const part = fc.string({ unit: fc.constantFrom(...'ab1-._/ ,"\'@:=$\n'), minLength: 1, maxLength: 4 });
  let accepted = 0;
  await fc.assert(
    fc.property(fc.nat(2), part, (at, odd) => {
      const [user, host, path] = ['u', 'h', 'p'].with(at, odd);
      const store = readStore(`sftp://${user}@${host}/${path}`);
      if (typeof store === 'string' || store.kind !== 'sftp') return;
      accepted += 1;
      for (const word of [store.user, store.host, store.path]) expect(word).toMatch(/^[\w/][\w./-]*$/);
    }),
    { seed: 37, numRuns: 500 },
  );
  expect(accepted).toBeGreaterThan(10);
});
