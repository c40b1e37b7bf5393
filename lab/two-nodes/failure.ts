/** Turns a confirmed cause into a reported failure. */
import { capitalize, formatSeconds, joinWithAnd } from '../../core/text/words';
import type { Step } from '../history/steps';
import type { StoreUsage } from '../oracles/steps/usage';
import { routeOf } from './attempts';
import { type Cause, replicationMs } from './examine';
import type { ShownStep, StoreFailure } from './result';

const maxSteps = 8;

export function failureOf(cause: Cause, usage: StoreUsage): StoreFailure {
  const { write, read, trial, symptom } = cause;
  const store = usage.stores.get(write.store) ?? { name: write.store, kind: 'table' };
  const { restartAt, shared } = trial.placement;
  const severity = usage.severityOf(write, read);
  const isLimit = !symptom.repeated && write.step.text === read.step.text && write.step.answer === read.step.answer;
  const doubt = store.configured
    ? ` Production may use another backend: see ${store.configured.path}:${store.configured.line}.`
    : ' No tested request uses this store.';
  const beside = shared.length > 0 ? `, as well as ${joinWithAnd(shared)}` : '';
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
  const reader = symptom.repeated ? 'b' : read.node;
  return `${capitalize(write.store)} is local to each node: ${routeOf(write.step)} changes it on node ${write.node}, and ${routeOf(read.step)} on node ${reader} does not see that.`;
}

function stepsOf({ write, read, trial, symptom }: Cause, isMessage: boolean): readonly ShownStep[] {
  const { repeated, after } = symptom;
  const shown = (step: Step, index: number): ShownStep[] => {
    const touches = step.touches.filter(({ store }) => store === write.store);
    if (touches.length === 0 || step.kind === 'look' || index > after) return [];
    const role = index === write.index ? 'write' : index === read.index && !repeated ? 'read' : undefined;
    const written = role === 'read' ? undefined : touches.find(({ does }) => does === 'write');
    const verb = isMessage ? (written ? 'broadcasts' : 'subscribes') : `${written ? 'writes' : 'reads'} ${write.store}`;
    const place = (role ? { write, read }[role] : (written ?? touches[0]))?.place ?? step.place;
    const text = `${step.text} ${verb}${step.answer ? `, and ${step.kind === 'call' ? 'returns' : 'answers'} ${step.answer}` : ''}`;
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
