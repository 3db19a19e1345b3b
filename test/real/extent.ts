/**
 * Whether the tests on real hosts try everything: every fault with every engine, on both releases of Debian (RELAIS_TESTS=all). That takes hours. Without it,
 * each subject has its most important proofs.
 */
export const isAll = process.env.RELAIS_TESTS === 'all';
