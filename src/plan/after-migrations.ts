/** New content waits for its migration. Most of it does anyway, in the wave `restart`: see unit-restart.ts. */
import type { Observed } from './observed.ts';
import type { Step } from './step.ts';

export const afterMigrations = (steps: readonly Step[], observed: Observed): readonly Step[] => {
  const links = steps.flatMap(({ wave, action }) =>
    wave === 'migrate' && action.kind === 'migrate' ? action.link : [],
  );
  const isEarly = ({ node, wave, action }: Step): boolean =>
    wave === 'files' &&
    action.kind === 'tree' &&
    links.includes(action.link) &&
    observed.get(node)?.elements.has(`tree ${action.link}`) === true;
  return [
    ...steps.filter((step) => !isEarly(step)),
    ...steps.filter(isEarly).map((step): Step => ({ ...step, wave: 'migrate' })),
  ];
};
