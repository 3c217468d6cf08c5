/** The commands of `.ci/release`, whose opening comment lists them. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync } from 'node:fs';
import { STEPS } from '../steps.js';
import { git } from './git.js';
import { findInputs } from './inputs.js';
import { missingFor } from './machine.js';
import { LOGS, readRecords, RECORDS_FILE, updateRecords } from './records.js';
import { openFailures, printResults, resultOf } from './report.js';
import { dueJobs, freshJob, type Job, runJobs } from './run.js';
import type { Step } from './step.js';

const words = process.argv.slice(2);
const mode = words[0]?.startsWith('--') ? words.shift() : 'run';
const changes = git('status', '--porcelain', '--untracked-files=normal');
const otherChanges = changes.filter((line) => !line.endsWith(` ${RECORDS_FILE}`));
if (otherChanges.length > 0)
  refuse('The steps judge a commit. Commit or remove these first:', ...otherChanges);

const [commit = ''] = git('rev-parse', '--short', 'HEAD');
const inputsOf = findInputs(STEPS);
const stop = new AbortController();
mkdirSync(LOGS, { recursive: true });

function refuse(...lines: string[]): never {
  console.error(lines.join('\n'));
  process.exit(2);
}

function choose(names: readonly string[]): readonly Step[] {
  const named = (word: string): Step[] => STEPS.filter(({ name }) => `${name}-`.startsWith(`${word}-`));
  for (const word of names)
    if (named(word).length === 0)
      refuse(`There is no step '${word}'. The steps are: ${STEPS.map(({ name }) => name).join(' ')}`);
  return names.length === 0 ? STEPS : [...new Set(names.flatMap(named))];
}

const due = (step: Step): Job[] => dueJobs(step, inputsOf(step));
const isDue = (step: Step): boolean => due(step).length > 0;
const result = (step: Step): string => resultOf(step, isDue(step));
const notPassed = (steps: readonly Step[]): Step[] => steps.filter((step) => result(step) !== 'passed');

function missingLines(steps: readonly Step[]): string[] {
  return steps.flatMap((step) => {
    const missing = missingFor(step);
    return missing.length > 0 ? [`${step.name} needs: ${missing.join(' ')}`] : [];
  });
}

function prepare(steps: readonly Step[]): void {
  const missing = missingLines(steps);
  if (missing.length > 0) refuse(...missing, 'See "The steps of a release" in docs/internals/testing.md.');
  // Lanes share dist/. After this, a script that builds again finds nothing to write.
  if (steps.length > 0 && spawnSync('npm', ['run', '--silent', 'build'], { stdio: 'inherit' }).status !== 0)
    refuse('The program cannot be built.');
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => stop.abort());
}

/** The first round always finishes. A step that has failed sits out, so that a broken one cannot fill the records. */
async function explore([minutes = '', ...names]: readonly string[]): Promise<void> {
  if (!/^\d{1,4}$/.test(minutes)) refuse(`--explore takes a whole number of minutes, but got '${minutes}'.`);
  const endMs = performance.now() + Number(minutes) * 60_000;
  let steps = choose(names).filter(({ isRandom }) => isRandom);
  if (steps.length === 0) refuse('None of these steps is random.');
  prepare(steps);
  let roundEndMs = Infinity;
  while (steps.length > 0 && !stop.signal.aborted && performance.now() < roundEndMs) {
    const jobs = steps.map((step) => freshJob(step, inputsOf(step)));
    await runJobs(jobs, { commit, stop: stop.signal, endMs: roundEndMs });
    steps = steps.filter((step) => result(step) !== 'FAILED');
    roundEndMs = endMs;
  }
}

function explain([name = '', cause = '', ...rest]: readonly string[]): void {
  if (rest.length > 0 || ['', 'THE CAUSE'].includes(cause.trim()))
    refuse('Usage: .ci/release --explain FAILURE CAUSE, in your own words');
  const failure = readRecords().failures[name] ?? refuse(`There is no failure '${name}'.`);
  if (failure.passedWith === undefined && STEPS.some((step) => step.name === failure.step))
    refuse(`${name} has not passed since its failure. Repeat it first.`);
  updateRecords(({ failures }) => (failures[name] = { ...failure, cause }));
}

/** Undefined: nothing stands against a release. */
function objection(steps: readonly Step[]): string | undefined {
  const open = notPassed(steps).map(({ name }) => name);
  if (open.length > 0) return `these steps have not passed: ${open.join(' ')}`;
  return openFailures().length > 0 ? 'a failure has no explanation' : undefined;
}

function demandConsent(steps: readonly Step[], version: string, command: string): void {
  if (RegExp(`^## ${RegExp.escape(version)}, .* commit `, 'm').test(readFileSync('CHANGELOG.md', 'utf8')))
    refuse(`Version ${version} is already released. Choose a new one with .ci/set-version`);
  const reason = objection(steps);
  if (reason !== undefined) refuse(`Commit ${commit} may not be released: ${reason}. Run ${command}`);
}

/** Sets the exit status, and prints the verdict. */
function conclude(isWell: boolean): void {
  printResults(new Map(STEPS.map((step) => [step, result(step)])));
  console.log(
    `\nCommit ${commit} may ${objection(STEPS) === undefined ? 'be released' : 'not be released yet'}.`,
  );
  if (git('status', '--porcelain', RECORDS_FILE).length > 0)
    console.log(`Commit ${RECORDS_FILE} to keep the results.`);
  process.exitCode = stop.signal.aborted ? 130 : Number(!isWell);
}

const versionless = STEPS.filter(({ seesVersion }) => !seesVersion);

if (mode === 'run' || mode === '--before-version' || mode === '--status') {
  const steps = mode === '--before-version' ? versionless : choose(words);
  if (mode !== '--status') {
    prepare(steps.filter(isDue));
    await runJobs(steps.flatMap(due), { commit, stop: stop.signal, endMs: Infinity });
  } else for (const line of missingLines(steps.filter(isDue))) console.log(line);
  conclude(words.length > 0 ? notPassed(steps).length === 0 : objection(steps) === undefined);
} else if (mode === '--explore') {
  await explore(words);
  conclude(openFailures().length === 0);
} else if (mode === '--explain') {
  explain(words);
  conclude(true);
} else if (mode === '--may-set-version') {
  demandConsent(versionless, words[0] ?? '', '.ci/release --before-version');
} else if (mode === '--tag') {
  const { version } = JSON.parse(readFileSync('package.json', 'utf8')) as { version: string };
  demandConsent(STEPS, version, '.ci/release');
  if (changes.length > 0) refuse(`Commit ${RECORDS_FILE} first.`);
  const tag = ['tag', '--annotate', `v${version}`, `--message=Sexton ${version}`];
  process.exitCode = spawnSync('git', tag, { stdio: 'inherit' }).status ?? 1;
} else refuse(`There is no flag '${mode}'. The opening comment of .ci/release lists them.`);
