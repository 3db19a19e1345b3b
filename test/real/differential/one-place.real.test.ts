import { compareWithPlainServer } from './differential.ts';

compareWithPlainServer('one-place');
