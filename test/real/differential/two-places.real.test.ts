import { compareWithPlainServer } from './differential.ts';

compareWithPlainServer('two-places');
