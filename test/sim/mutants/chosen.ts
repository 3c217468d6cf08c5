/** The hunts take minutes, so `npm run test:slow` hunts only the mutants of Raft and the gate. `npm run test:mutants` hunts all. */
export const HUNTS_ALL_MUTANTS = process.env['SEXTON_TEST_MUTANTS'] === 'all';
