/** Detects a cluster-wide process whose state the calls had changed, and that is back at its initial state after a fault. */
import { truncateLine } from '../../../core/text/words';
import { type DrillEvent, type DrillHistory, removalStep, type Timeline } from '../../history/drill';
import type { ProcessState } from '../../history/traffic';
import type { ClusterState, HolderStateSample, NameRecord } from './cluster-state';
import { containsNodeName, placeOf, subjectOf } from './names';
import type { LookOracle, Problem } from './problem';
import { applyEvent, emptyState, incrementalFold, liveHolders, nodeOf, stateOf } from './state';

/** How state fields behave normally. Entries of `restless` and `cyclic` have the form `MODULE FIELD`. */
interface FieldBehaviour {
  readonly state: ClusterState;
  /** The modules whose state was sampled while the drill was idle. */
  readonly watched: Set<string>;
  /** Fields that changed while the drill was idle, such as timers and gauges. */
  readonly restless: Set<string>;
  /** Fields that returned to their initial value without a process restart. */
  readonly cyclic: Set<string>;
  isQuiet: boolean;
  /** Whether the `remove` calls have begun. Later events are ignored. */
  isOver: boolean;
}

const digestOf = (fields: ProcessState | undefined, name: string) => fields?.find(({ field }) => field === name)?.digest;

const differingFields = (one: ProcessState, other: ProcessState): readonly string[] =>
  [...new Set([...one, ...other].map(({ field }) => field))].filter((field) => digestOf(one, field) !== digestOf(other, field));

/**
 * Whether the field has returned to its first sampled value. False if the current process began with a value never sampled in the name's
 * first process: the first sample then came too late to be the initial value, and a restarted process is merely passing through it.
 */
function hasCycled(samples: readonly HolderStateSample[], now: HolderStateSample, field: string): boolean {
  const valueIn = (sample: HolderStateSample | undefined) => digestOf(sample?.fields, field);
  if (valueIn(now) !== valueIn(samples[0])) return false;
  const start = valueIn(samples.find(({ pid }) => pid === now.pid));
  return samples.some((sample) => sample.pid === samples[0]?.pid && valueIn(sample) === start);
}

const beginsRemovals = (event: DrillEvent): boolean => event.type === 'step' && event.text === removalStep;

const fieldBehaviourOf = incrementalFold<FieldBehaviour>(
  () => ({ state: emptyState(), watched: new Set(), restless: new Set(), cyclic: new Set(), isQuiet: false, isOver: false }),
  (habits: FieldBehaviour, event: DrillEvent) => {
    habits.isOver ||= beginsRemovals(event);
    if (habits.isOver) return;
    const { state } = habits;
    const earlier = event.type === 'look' ? [...state.names.values()].map((record) => [record, record.samples.at(-1)] as const) : [];
    applyEvent(state, event);
    if (event.type === 'judged' || event.type === 'step') habits.isQuiet = event.type === 'judged' && state.setupAt !== undefined;
    for (const [{ samples }, last] of earlier) {
      const now = samples.at(-1);
      if (!now || !last) continue;
      if (habits.isQuiet) habits.watched.add(now.module);
      for (const field of now === last ? [] : differingFields(last.fields, now.fields)) {
        if (habits.isQuiet) habits.restless.add(`${now.module} ${field}`);
        if (now.pid === last.pid && hasCycled(samples, now, field)) habits.cyclic.add(`${now.module} ${field}`);
      }
    }
  },
);

/**
 * Returns the fields that differ between two samples, excluding those that change by themselves while the control is idle. Empty if the
 * idle control never sampled this module.
 */
function fieldsChangedByCalls(history: DrillHistory, first: HolderStateSample, later: HolderStateSample): readonly string[] {
  const { watched, restless } = fieldBehaviourOf(history.control);
  const moved = watched.has(first.module) ? differingFields(first.fields, later.fields) : [];
  return moved.filter((field) => !restless.has(`${first.module} ${field}`));
}

const timelinesOf = ({ control, clusters }: DrillHistory): readonly Timeline[] => [control, ...clusters];

const isCyclic = (history: DrillHistory, module: string, field: string): boolean =>
  timelinesOf(history).some((timeline) => fieldBehaviourOf(timeline).cyclic.has(`${module} ${field}`));

/** Returns the names whose state the calls changed, so that a reset would have been detected. */
export function namesWithState(history: DrillHistory): readonly string[] {
  const hasMoved = ({ samples: [first, ...later] }: NameRecord) =>
    first && later.some((sample) => fieldsChangedByCalls(history, first, sample).some((field) => !isCyclic(history, first.module, field)));
  const recordsOf = (timeline: Timeline) => {
    const end = timeline.events.find(beginsRemovals)?.at ?? Infinity;
    return [...stateOf(timeline).names.values()].filter(({ firstSeenAt }) => firstSeenAt < end);
  };
  return [...new Set(history.clusters.flatMap(recordsOf).filter(hasMoved).map(subjectOf))];
}

export const stateResetOracle: LookOracle = (moment) => {
  const { history, state } = moment;
  return [...state.names].flatMap(([key, record]): readonly Problem[] => {
    const past = record.samples.filter(({ at }) => at <= state.unsettledAt);
    const [first, before, now] = [past[0], past.at(-1), record.samples.at(-1)];
    const [holder, rival] = liveHolders(state).get(key) ?? [];
    if (!first || !before || !now || now.pid === before.pid || holder?.pid !== now.pid || rival) return [];
    const exit = record.exits.get(before.pid);
    // A holder whose state could not be read may still be loading it.
    if (!record.holders.get(now.pid)?.state || exit?.finished || containsNodeName(record.name)) return [];

    const moved = fieldsChangedByCalls(history, first, before);
    const isBack = (field: string) => digestOf(now.fields, field) === digestOf(first.fields, field);
    const lost = moved.filter((field) => isBack(field) && !isCyclic(history, now.module, field));
    // The state counts as reset only if every changed field is back at an initial value; otherwise some of it was recovered. For a randomly
    // initialized field, such as a shuffled deck, any value not seen before counts as initial.
    const isNew = (field: string) =>
      initialValueVaries(history, now.module, field) && !past.some(({ fields }) => digestOf(fields, field) === digestOf(now.fields, field));
    if (lost.length === 0 || !moved.every((field) => isBack(field) || isNew(field))) return [];

    const shown = ({ fields }: HolderStateSample) =>
      truncateLine(fields.flatMap(({ field, text }) => (lost.includes(field) ? text : [])).join('; ') || 'these fields are absent', 400);
    const subject = subjectOf(record);
    return [
      {
        kind: 'state-reset',
        key: `state-reset ${key}`,
        subject,
        module: now.module,
        place: placeOf(moment, record),
        nodes: [nodeOf(now.pid)],
        details: [
          `${subject} before, on node ${nodeOf(before.pid)}: ${shown(before)}`,
          `${subject} after, on node ${nodeOf(now.pid)}: ${shown(now)}`,
        ],
        doubtful: true,
      },
    ];
  });
};

/**
 * Whether the field's initial value varies between runs for the same name. If no name occurs twice, compares all of the module's processes.
 */
function initialValueVaries(history: DrillHistory, module: string, field: string): boolean {
  const starts = timelinesOf(history).flatMap((timeline) =>
    [...stateOf(timeline).names].flatMap(
      ([
        key,
        {
          samples: [first],
        },
      ]) => (first?.module === module ? [{ key, digest: digestOf(first.fields, field) }] : []),
    ),
  );
  const hasPairs = new Set(starts.map(({ key }) => key)).size < starts.length;
  return starts.some((one) => starts.some((other) => one.digest !== other.digest && (one.key === other.key || !hasPairs)));
}
