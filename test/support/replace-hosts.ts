/** New machines in place of lost ones, in a lab that continues. */
import { openEngine } from '../../src/extras/lab/choose-engine.ts';
import { ensureImage } from '../../src/extras/lab/image.ts';
import type { HostPlan, Lab } from '../../src/extras/lab/lab.ts';
import { writeLab } from '../../src/extras/lab/lab-folder.ts';
import { hostOfLab } from '../../src/extras/lab/log-in.ts';
import { raiseLab } from '../../src/extras/lab/raise-lab.ts';

/** @param hosts all that the lab has afterwards. @param packages of the new ones, which would otherwise get those of the lost ones */
export const replaceHosts = async (
  lab: Lab,
  lost: readonly string[],
  hosts: readonly HostPlan[],
  packages: readonly string[],
): Promise<Lab> => {
  const engine = await openEngine(lab.engine);
  for (const name of lost) await engine.removeHost(hostOfLab(lab, name).container);
  await writeLab({ ...lab, image: await ensureImage(engine, lab.debian, packages, () => {}, undefined) });
  return await raiseLab({ name: lab.name, debian: lab.debian, hosts });
};
