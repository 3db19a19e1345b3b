import { expect, it } from 'vitest';
import { pythonPackage } from './python-package.ts';

it('ships each module after those that it imports, also where two import each other', () => {
  const texts = {
    'a.py': 'from relais_x.b import f\nfrom relais_other.f import g\n',
    'b.py': 'from . import (\n    c,\n    d,\n)\n',
    'c.py': 'def late():\n    from .e import f\n',
    'd.py': 'from relais_x import b\n',
    'e.py': '',
    'f.py': '',
    '__init__.py': '',
  };
  expect(Object.keys(pythonPackage(import.meta.url, './node/relais_x', texts))).toEqual(
    ['__init__', 'e', 'c', 'd', 'b', 'a', 'f'].map((name) => `relais_x/${name}.py`),
  );
});
