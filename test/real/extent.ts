/**
 * Whether the tests on real hosts try everything: every fault with every engine, on both releases of Debian (RELAIS_TESTS=all). That takes hours. Without it,
 * each subject has its most important proofs.
 */
export const isAll = process.env.RELAIS_TESTS === 'all';

const runs = Number(process.env.RELAIS_RUNS ?? 1);
if (!Number.isInteger(runs) || runs < 1) throw new Error('RELAIS_RUNS is not a number above 0.');

/** Repeated runs measure, so they have every case with every engine, too. */
export const hasEveryCase = isAll || runs > 1;

/** 1, or 1 to 5 with RELAIS_RUNS=5. */
export const runNumbers: readonly number[] = Array.from({ length: runs }, (_, at) => at + 1);
