/** Property tests draw the same cases in every run, unless `SEXTON_TEST_SEED` names another seed. */
import fc from 'fast-check';

const text = process.env['SEXTON_TEST_SEED'] ?? '1';
if (!/^-?\d+$/.test(text)) throw new Error(`SEXTON_TEST_SEED must be an integer, but is "${text}"`);
fc.configureGlobal({ seed: Number(text) });
