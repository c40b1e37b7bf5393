/** Turns a confirmed cause, or a failure without one, into what reports show. */
import { mask } from '../../core/text/mask';
import { maskData } from '../../core/text/mask-data';
import { capitalize, formatSeconds, joinWithAnd } from '../../core/text/words';
import type { Step } from '../history/steps';
import type { StoreUsage } from '../oracles/steps/usage';
import { routeOf } from './attempts';
import { type Cause, replicationMs, type Unexplained } from './examine';
import type { CrashFailure, ShownStep, StoreFailure, UnexplainedFailure } from './result';

const maxSteps = 8;

export function failureOf(cause: Cause, usage: StoreUsage): StoreFailure {
  const { write, read, trial, symptom } = cause;
  const store = usage.stores.get(write.store) ?? { name: write.store, kind: 'table' };
  const { restartAt } = trial.placement;
  const severity = usage.severityOf(write, read);
  const isLimit =
    !symptom.repeated && write.index !== read.index && write.step.text === read.step.text && write.step.answer === read.step.answer;
  const doubt = store.configured
    ? ` Production may use another backend: see ${store.configured.path}:${store.configured.line}.`
    : ' No tested request uses this store.';
  const beside = cause.beside.length > 0 ? `, as well as ${joinWithAnd(cause.beside)}` : '';
  const experiment = restartAt === undefined ? `both nodes share ${store.name}` : `${store.name} is kept over the restart`;
  return {
    rule: restartAt === undefined ? 'drill-state-on-one-node' : 'drill-state-lost-at-deploy',
    severity,
    message: messageOf(cause, store.kind === 'broadcast') + (severity === 'info' ? doubt : ''),
    place: write.place ?? trial.test,
    ...(read.place && { read: read.place }),
    store,
    use: isLimit ? 'limit' : usage.isCache(store.name) ? 'cache' : 'state',
    oracle: symptom.oracle,
    test: trial.test,
    steps: stepsOf(cause, store.kind === 'broadcast'),
    details: [
      symptom.text,
      `Waiting ${formatSeconds(replicationMs)} does not help. ${symptom.repeated ? 'The answers agree' : 'The test passes'} when ${experiment}${beside}.`,
    ],
  };
}

function messageOf({ write, read, trial, symptom }: Cause, isMessage: boolean): string {
  if (isMessage)
    return `${capitalize(routeOf(write.step))} broadcasts on node ${write.node} only, so a subscriber on node ${read.node} gets nothing.`;
  if (trial.placement.restartAt !== undefined)
    return `A deploy loses what ${routeOf(write.step)} writes to ${write.store}: afterwards ${routeOf(read.step)} does not see it.`;
  if (read.node !== read.step.node && !symptom.repeated)
    return `${capitalize(write.store)} is local to each node: ${routeOf(write.step)} changes it on node ${write.node}, and a shared process on node ${read.node} does not see that.`;
  const reader = symptom.repeated ? 'b' : read.node;
  return `${capitalize(write.store)} is local to each node: ${routeOf(write.step)} changes it on node ${write.node}, and ${routeOf(read.step)} on node ${reader} does not see that.`;
}

function stepsOf({ write, read, trial, symptom }: Cause, isMessage: boolean): readonly ShownStep[] {
  const { repeated, after } = symptom;
  const shown = (step: Step, index: number): ShownStep[] => {
    const touches = step.touches.filter(({ store }) => store === write.store);
    if (touches.length === 0 || step.kind === 'look' || index > after) return [];
    // The step's own node has the write, and a shared process on the other has the read.
    if (index === read.index && read.node !== step.node && !repeated) {
      const isWriter = index === write.index;
      const text = `${step.text} ${isWriter ? `writes ${write.store}, and ` : ''}calls a shared process`;
      const place = isWriter ? write.place : step.place;
      return [
        { node: step.node, text, ...(place && { place }), ...(isWriter && { role: 'write' }) },
        { node: read.node, text: `that process reads ${write.store}`, role: 'read', ...(read.place && { place: read.place }) },
      ];
    }
    const role = index === write.index ? 'write' : index === read.index && !repeated ? 'read' : undefined;
    const written = role === 'read' ? undefined : touches.find(({ does }) => does === 'write');
    const verb = isMessage ? (written ? 'broadcasts' : 'subscribes') : `${written ? 'writes' : 'reads'} ${write.store}`;
    const place = (role ? { write, read }[role] : (written ?? touches[0]))?.place ?? step.place;
    const text = `${step.text} ${verb}${resultOf(step, ', and')}`;
    return [{ node: step.node, text, ...(place && { place }), ...(role && { role }) }];
  };
  const steps = trial.steps.flatMap((step, index): ShownStep[] => [
    ...(index === trial.placement.restartAt ? [{ text: 'both nodes restart, one after the other' }] : []),
    ...shown(step, index),
  ]);
  if (repeated) {
    const at = read.place && { place: read.place };
    steps.push({ node: 'a', text: `${read.step.text} again answers ${repeated.a}`, ...at });
    steps.push({ node: 'b', text: `${read.step.text} answers ${repeated.b}`, role: 'read', ...at });
  }
  return steps.filter(({ role, node }, index) => role || !node || index >= steps.length - maxSteps);
}

function resultOf({ kind, answer, raised }: Step, joint: string): string {
  const verb = kind === 'call' ? 'returns' : 'answers';
  return answer ? `${joint} ${raised ? 'fails with' : verb} ${answer}` : '';
}

export function unexplainedFailureOf({ trial, blame, message: error, stack, place, node, step: index }: Unexplained): UnexplainedFailure {
  const { test, steps, failure } = trial;
  const step = steps[index];
  const where = step ? `${routeOf(step)} on node ${step.node}` : 'the setup';
  const crash = step?.node === node ? `${capitalize(where)} crashes` : `A process on node ${node} crashes during ${where}`;
  const line = failure?.line ?? step?.place?.line ?? test.line;
  return {
    blame,
    test,
    error,
    message: blame === 'application' ? `${crash}, and does not with one node: ${error}` : `The test fails after ${where}: ${error}`,
    place: place ?? { path: test.path, line },
    steps: steps
      .slice(0, index + 1)
      .slice(-maxSteps)
      .map((each) => ({ node: each.node, text: each.text + resultOf(each, ''), ...(each.place && { place: each.place }) })),
    stack,
  };
}

export const crashFailureOf = (crash: Unexplained): CrashFailure => ({
  ...unexplainedFailureOf(crash),
  rule: 'drill-crash-on-two-nodes',
  severity: 'error',
});

/** Fields that are not masked, because they are identifiers or the user's own source. */
const unmaskedFields = new Set(['id', 'path', 'before', 'after']);

export const maskStrings = <Data>(data: Data): Data => maskData(data, mask, unmaskedFields);
