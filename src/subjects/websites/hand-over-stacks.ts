/** The program by which the address agents stop what runs only with the address: stacks, and units with `once: yes`. */
import { programText } from '../../command/program-text.ts';
import { holdVisitors } from '../address/hold-visitors.ts';

export const handOverStacksProgram = '/usr/local/lib/relais/hand-over-stacks';

export const handOverStacksText = [
  programText(import.meta.url, './hand-over-stacks.pl'),
  programText(import.meta.url, './unit/once-programs.pl'),
  holdVisitors,
].join('\n');
