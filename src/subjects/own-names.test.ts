import { globSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { ownName } from './own-names.ts';

it('knows each unit and each drop-in that the source names, so that leave removes it', () => {
  const files = globSync(['src/**/*.{ts,sh,pl,py}', 'test/machines/*.txt']).filter(
    (file) => !/\.test\.ts$|\/lab\/|own-names/.test(file),
  );
  const names = files.flatMap(
    (file) => readFileSync(file, 'utf8').match(/(?<!-)\brelais-[a-z][-\w@:${}%]*\.(service|timer|path|conf)\b/g) ?? [],
  );
  expect(names).toContain('relais-hand-over.service');
  expect(names.filter((name) => !ownName.test(name.replace('$', '-')))).toEqual([]);
});

it.each(['relais-colis.service', 'relais-du-lac.conf', 'relais-gateway.service', 'relais.service'])(
  '%s is an admin’s own',
  (name) => expect(ownName.test(name)).toBe(false),
);
