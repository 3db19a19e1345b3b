import { expect, it } from 'vitest';
import { installPackage, modulesFor } from '../../../command/node-package.ts';

it('is not among the modules that an apply installs', () => {
  const installed = Object.keys(JSON.parse(installPackage().stdin as string) as object);
  const own = Object.keys(modulesFor('lab_kernel.daemon')).filter((path) => !installed.includes(path));
  expect(own).toContain('relais/lab_kernel/daemon.py');
  expect(installed.filter((path) => path.includes('lab_kernel'))).toEqual([]);
});
