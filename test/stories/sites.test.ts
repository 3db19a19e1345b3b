import { expect, it } from 'vitest';
import { probesOf } from '../support/probes/of-subjects.ts';
import { siteA } from './sites/site-a.ts';
import { siteB } from './sites/site-b.ts';
import { siteC } from './sites/site-c.ts';
import { siteOnVolume } from './sites/site-on-volume.ts';

it('has each probe of each subject in the site of a story', () => {
  const used = new Set(
    [siteA, siteB, siteC, siteOnVolume].flatMap(({ services, work }) => [...services.flat(), ...work]),
  );
  const unused = Object.entries(probesOf).flatMap(([subject, probes]) =>
    probes === 'no data' ? [] : probes.filter((probe) => !used.has(probe)).map(({ name }) => `${subject}: ${name}`),
  );
  expect(unused).toEqual([]);
});
