/** The controller reads the stacks of a file from its disk with these. */
export type { Claimant } from './compose/clashes.ts';
export type { BuildFolder, Disk } from './compose/disk.ts';
export { type FirstLines, firstLines } from './compose/first-lines.ts';
export { checkFurtherPorts } from './compose/further-ports.ts';
export { makeStack, type StackWishes } from './compose/make-stack.ts';
export type { Stack } from './compose/stack.ts';
export { BadText } from './compose/variables.ts';
