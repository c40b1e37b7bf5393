/** Summarizes which parts of the application a drill checked and which it did not. */

import { bothOptions, option, options } from '../../../core/lab/advice';
import { countWithNoun, joinWithAnd, truncateLine } from '../../../core/text/words';
import type { DrillHistory, Look } from '../../history/drill';
import { availabilityOf } from '../../oracles/drill/availability';
import { type Baseline, viewKey } from '../../oracles/drill/baseline';
import { splitBrainReads } from '../../oracles/drill/exclusive-reads';
import type { Examination } from '../../oracles/drill/index';
import { invariantCovers } from '../../oracles/drill/invariants';
import { subjectOf } from '../../oracles/drill/names';
import { mustSurvive } from '../../oracles/drill/observed';
import { ownCodeOf, reachesOwnCode } from '../../oracles/drill/own-code';
import { checkedByScript } from '../../oracles/drill/script';
import { isRole, replay, stateOf } from '../../oracles/drill/state';
import { calledFunctionName, joinTruncated, nodesText } from '../../oracles/drill/text';
import { viewText } from '../../oracles/drill/views';
import type { DrillResult, ScenarioOutcome } from '../result';
import { trafficCoverage } from './traffic-coverage';

export interface Coverage extends Pick<DrillResult, 'watched' | 'coverage' | 'caveat' | 'splitRead'> {
  /** Coverage gaps that make a pass less conclusive. */
  readonly gaps: readonly string[];
  /** Whether the drill checked any of the user's own code, beyond the application staying up. */
  readonly checked: boolean;
  /** Why a check that the user asked for could not be made. */
  readonly doubt: string | undefined;
}

/** A line of the report, or a falsy value if the line does not apply. */
type OptionalLine = string | false | undefined;
type WriteCounts = NonNullable<Coverage['watched']['writes']>;
type Observations = ReturnType<typeof observationsOf>;
type OwnCoverage = ReturnType<typeof ownCoverageOf>;

export function coverageOf(history: DrillHistory, baseline: Baseline, examinations: readonly Examination[]): Coverage {
  const { expressions, invariants } = history.drill;
  const seen = observationsOf(history, baseline);
  const { names, views, unread, traffic } = seen;
  const writes = countWrites(seen, examinations);
  const ownCoverage = ownCoverageOf(seen);
  const { own, amounts, uncounted } = ownCoverage;
  const doubts = presentLines([...traffic.doubts, ...invariantDoubts(seen), expressionDoubt(seen, writes)]);
  const uncalled = [...(history.explored?.leftOut ?? []), ...(history.explored?.dropped ?? [])].map(({ name }) => name);
  const splits = [...splitBrainReads(history)];
  const predicate = splits.find(({ text }) => calledFunctionName(text).endsWith('?'));
  const split = predicate ?? splits[0];
  const twoLeaders =
    split &&
    `Two leaders during a partition: ${calledFunctionName(split.text)} held on ${nodesText(split.nodes)}. Unless your design allows that, forbid it with ${option('at-most-one')}.`;
  const gaps = presentLines([
    twoLeaders,
    amounts.length === 0 && uncounted,
    writes.acknowledged > 0 &&
      writes.unchecked === writes.acknowledged &&
      'No write was read back after the last fault, so a loss would not show.',
    ...invariants.map(({ name }) => uncheckedInvariantAdvice(name, unread)),
    uncalled.length > 0 && `Not called: ${shortList(uncalled)}.`,
  ]);
  const coverage = presentLines([
    twoLeaders,
    traffic.caveat,
    ...watchedLines(seen, ownCoverage),
    ...invariantLines(history),
    ...writeCoverageLines(seen, writes),
    observedValueLine(seen),
    history.drill.consistency && 'Not checked: sequential and causal consistency, and operations on several keys.',
    ...traffic.lines,
    ...missingOptionLines(history, ownCoverage),
    ...skippedLines(seen),
    ...doubts,
    ...history.notes,
  ]);

  return {
    watched: { names, views, own, ...(expressions.write && { writes }) },
    coverage,
    gaps,
    ...(split && { splitRead: predicate?.text ?? `${split.text} in [true, node(), :leader, :primary, :master]` }),
    ...(traffic.caveat && { caveat: traffic.caveat }),
    // A caveat means that `--explore` called or wrote nothing, so its calls do not count. The drill then needs a user-written check, or a
    // `setup` together with something of the user's that was watched.
    checked: traffic.caveat
      ? own.expressions.length > traffic.checked.length || (amounts.length > 0 && !!expressions.setup)
      : amounts.length > 0,
    doubt: doubts[0],
  };
}

/** Collects the names, views and writes that the drill saw on all its clusters. */
function observationsOf(history: DrillHistory, baseline: Baseline) {
  const { expressions } = history.drill;
  const states = history.clusters.map(stateOf);
  const looks = history.clusters.flatMap(({ events }) =>
    events.flatMap((event) => (event.type === 'look' ? Object.values(event.changed) : [])),
  );
  const records = states.flatMap((state) => [...state.names.values()]);
  const judged = records.filter((record) => record.registry !== 'role' && (record.isLasting || isRole(record)));
  const allViews = looks.flatMap((look) => look.views);
  const isShared = (view: Look['views'][number]) =>
    view.kind === 'pg' || view.kind === 'tracker' ? view.members.length > 0 : baseline.sharedViews.has(viewKey(view));
  const sharedViews = allViews.filter(isShared);
  return {
    history,
    baseline,
    looks,
    records,
    judged,
    sharedViews,
    names: sortedUnique([...records.filter(({ registry }) => registry !== 'role').map(subjectOf), ...baseline.singletons.keys()]),
    lasting: sortedUnique([...judged.map(subjectOf), ...baseline.singletons.keys()]),
    views: sortedUnique(sharedViews.map(viewText)),
    unshared: sortedUnique(allViews.filter((view) => view.kind !== 'pg' && view.kind !== 'tracker' && !isShared(view)).map(viewText)),
    attempts: states.flatMap((state) => state.writes),
    unread: sortedUnique(looks.flatMap((look) => look.unread)),
    tooling: sortedUnique(looks.flatMap((look) => look.tooling ?? [])),
    wasRead: looks.some(({ observed }) => observed && (expressions.write ? 'values' in observed : !('error' in observed))),
    survives: states.some(({ expected }) => mustSurvive({ history, baseline }, expected)),
    traffic: trafficCoverage(history),
  };
}

function countWrites({ attempts }: Observations, examinations: readonly Examination[]): WriteCounts {
  const acknowledged = attempts.filter(({ outcome }) => outcome === 'acknowledged').length;
  const total = (kind: 'lost' | 'duplicated' | 'unchecked') => examinations.reduce((sum, examination) => sum + examination[kind].size, 0);
  return {
    acknowledged,
    indeterminate: attempts.length - acknowledged,
    lost: total('lost'),
    duplicated: total('duplicated'),
    unchecked: total('unchecked'),
  };
}

/** Selects the names, views and expressions that belong to the user's code, not to dependencies. */
function ownCoverageOf({ history, baseline, looks, records, judged, sharedViews, wasRead, survives, traffic }: Observations) {
  const { expressions, invariants } = history.drill;
  const ownCode = ownCodeOf(history, baseline, looks);
  const data = [expressions.write, expressions.observe].flatMap((each) => each ?? []);
  // An expression that calls no user code, such as a direct table read, still counts if a setup in the user's code created the data.
  // Writes that are read back always count, also if they go straight into a library.
  const isOwnData = expressions.write !== undefined || data.some(reachesOwnCode) || (survives && reachesOwnCode(expressions.setup));
  const store = [expressions.put, expressions.get].flatMap((each) => each?.text ?? []);
  const ownInvariants = invariants.filter((invariant) =>
    invariant.kind === 'unique-name'
      ? records.some((record) => invariantCovers(invariant, record) && ownCode.isName(record))
      : reachesOwnCode(invariant),
  );
  const notOwn = [
    ...(isOwnData ? [] : data.map(({ text }) => text)),
    ...invariants.filter((each) => each.kind !== 'unique-name' && !ownInvariants.includes(each)).map(({ name }) => `"${name}"`),
  ];
  const own = {
    names: sortedUnique([...judged.filter(ownCode.isName).map(subjectOf), ...baseline.singletons.keys()]),
    views: sortedUnique(sharedViews.filter((view) => ownCode.isView(view)).map(viewText)),
    expressions: [
      ...(wasRead && isOwnData ? data.map(({ text }) => text) : []),
      ...store,
      ...checkedByScript(history),
      ...ownInvariants.map(({ name }) => name),
      ...traffic.checked,
    ],
  };
  const expressionNoun = own.expressions.length === traffic.checked.length ? 'call' : 'expression';
  const amounts = [
    ...(own.names.length > 0 ? [countWithNoun(own.names.length, 'cluster-wide name')] : []),
    ...(own.views.length > 0 ? [countWithNoun(own.views.length, 'membership')] : []),
    ...(own.expressions.length > 0 ? [countWithNoun(own.expressions.length, expressionNoun)] : []),
  ];
  const uncounted =
    notOwn.length > 0 &&
    `Not counted as your own code: ${shortList(notOwn)}. An expression counts if it calls or names one of your modules.`;
  return { own, amounts, uncounted, otherModules: ownCode.otherModules };
}

function invariantDoubts({ history, records, looks }: Observations): readonly string[] {
  const doubts: string[] = [];
  for (const invariant of history.drill.invariants) {
    const { kind, name } = invariant;
    const isNamed = records.some((record) => invariantCovers(invariant, record));
    if (kind === 'at-most-one' && !isNamed) doubts.push(`"${name}" was never true on any node, so it was not tested.`);
    if (kind === 'unique-name' && !isNamed) doubts.push(`No process was ever registered as ${name}, so it was not tested.`);
    if (kind === 'always' && looks.length > 0 && looks.every((look) => look.unread.some((what) => what.includes(name)))) {
      doubts.push(`"${name}" could never be evaluated.`);
    }
  }
  return doubts;
}

/** Returns why `--write` or `--observe` could not be checked. */
function expressionDoubt({ history, baseline, attempts, wasRead }: Observations, { acknowledged }: WriteCounts): string | undefined {
  const { expressions } = history.drill;
  if (expressions.write && acknowledged === 0) {
    const answer = attempts.find((write) => write.answer)?.answer;
    return `No write was acknowledged, so none could be checked${answer ? `. The first answer was ${truncateLine(answer, 200)}` : ''}.`;
  }
  if (expressions.write && !wasRead) return `The writes were never read back: ${option('observe')} must return the stored counters.`;
  if (expressions.observe && !wasRead) return `${expressions.observe.text} never returned a value.`;
  if (expressions.observe && baseline.observationDrifts) {
    return `What ${expressions.observe.text} returns changes without a fault, so it was not compared. Leave out times and counters.`;
  }
  return undefined;
}

function watchedLines({ history, lasting, views }: Observations, { own, amounts, uncounted }: OwnCoverage): readonly OptionalLine[] {
  const foreign = [...lasting.filter((name) => !own.names.includes(name)), ...views.filter((view) => !own.views.includes(view))];
  return [
    'Watched: boots, exits and shutdowns, connections, deadlocks, and crashes that a single node does not have.',
    !history.control.events.some((event) => event.type === 'node' && event.state === 'up') &&
      'The application did not start on a single node, so crashes could not be compared with a control run.',
    amounts.length > 0
      ? `Checked of your own code: ${joinWithAnd(amounts)}.`
      : 'Checked of your own code: no name, group or state, only that it keeps running.',
    lasting.length > 0 && `Watched ${countWithNoun(lasting.length, 'cluster-wide name')}: ${shortList(lasting)}.`,
    views.length > 0 && `Compared across nodes: ${shortList(views)}.`,
    foreign.length > 0 &&
      `Of these, ${foreign.length === 1 ? 'one belongs' : `${foreign.length} belong`} to dependencies: ${shortList(foreign)}.`,
    uncounted,
  ];
}

function invariantLines({ drill: { invariants } }: DrillHistory): readonly OptionalLine[] {
  const constant = invariants.filter(({ kind }) => kind !== 'eventually').map(({ name }) => `"${name}"`);
  const eventual = invariants.filter(({ kind }) => kind === 'eventually').map(({ name }) => `"${name}"`);
  return [
    constant.length > 0 && `Checked at every look: ${shortList(constant)}.`,
    eventual.length > 0 && `Checked whenever the cluster had settled: ${shortList(eventual)}.`,
  ];
}

function writeCoverageLines({ history, attempts }: Observations, writes: WriteCounts): readonly OptionalLine[] {
  const availability = availabilityOf(history);
  return [
    history.drill.expressions.write && attempts.length > 0 && writesText(writes),
    writes.unchecked > 0 &&
      `Not checked: ${countWithNoun(writes.unchecked, 'acknowledged write')}, made after the last read or not readable after the last fault.`,
    availability.calls > 0 &&
      `Availability: ${countWithNoun(availability.calls, 'write')} had to succeed, during a deploy or after recovery.`,
    availability.usual.length > 0 && `Not counted as an outage, because it also occurs without a fault: ${shortList(availability.usual)}.`,
  ];
}

function observedValueLine({ history, baseline, wasRead, survives }: Observations): OptionalLine {
  const { expressions } = history.drill;
  if (expressions.write || !wasRead || baseline.observationDrifts) return undefined;
  if (survives) return 'The observed state was compared across nodes, and with its value after the setup.';
  return `The observed value was only compared across nodes: ${expressions.setup ? 'it names a node' : `there is no ${option('setup')}`}.`;
}

/** Lists the checks that need an option that the user did not pass. */
function missingOptionLines(history: DrillHistory, { own, amounts, otherModules }: OwnCoverage): readonly OptionalLine[] {
  const { expressions, invariants } = history.drill;
  const hasCalls = Boolean(history.explored ?? history.drill.calls ?? history.drill.script ?? history.drill.consistency);
  return [
    own.names.length === 0 &&
      !hasCalls &&
      !expressions.setup &&
      `Not watched: no cluster-wide name of yours was held. If processes start on demand, start some with ${option('setup')}.`,
    !expressions.observe && !hasCalls && `Not watched: state and writes. Check them with ${bothOptions('observe', 'write')}.`,
    !hasCalls &&
      (amounts.length === 0 || Object.keys(expressions).length + invariants.length === 0) &&
      `An idle application has little to lose. ${option('explore')} finds calls that give it something.`,
    !expressions.observe &&
      !hasCalls &&
      otherModules.length > 0 &&
      `Watched only for crashes and deadlocks: the processes of ${countWithNoun(otherModules.length, 'module')} of yours, ${shortList(otherModules)}.`,
    expressions.observe && !expressions.write && `Not watched: whether calls succeed during a deploy. Check that with ${option('write')}.`,
  ];
}

function skippedLines({ names, lasting, tooling, unshared, unread }: Observations): readonly OptionalLine[] {
  return [
    names.length > lasting.length &&
      `Not watched for a takeover: ${countWithNoun(names.length - lasting.length, 'name')} held for less than a second.`,
    tooling.length > 0 && `Not watched: the names of dependencies that production does not have, ${shortList(tooling)}.`,
    unshared.length > 0 && `Not compared, because they never spanned nodes: ${shortList(unshared)}.`,
    unread.length > 0 && `Skipped on a node while it could not be read there: ${shortList(unread)}.`,
  ];
}

/** Returns advice for an invariant that raised or returned a non-boolean. Timeouts are ignored, since they are expected during a fault. */
function uncheckedInvariantAdvice(name: string, unread: readonly string[]): string | undefined {
  const prefix = `the invariant ${JSON.stringify(name)}: `;
  const why = unread.find((what) => what.startsWith(prefix) && what !== `${prefix}no answer`)?.slice(prefix.length);
  return why && `"${name}" was not checked while it failed (${truncateLine(why, 100)}). Make it return true or false then too.`;
}

/** Advises repeating `boot-together` if it passed in a single run, since boot races are intermittent. */
export function repeatBootAdvice(scenarios: readonly ScenarioOutcome[]): readonly string[] {
  const isCleanOnce = scenarios.some(
    ({ scenario, status, runs }) => scenario === 'boot-together' && (status === 'passed' || status === 'survived') && runs.of === 1,
  );
  return isCleanOnce
    ? [`boot-together ran once, and boot races are intermittent. Try ${options({ scenario: 'boot-together', repeat: 10 })}.`]
    : [];
}

/** Says that a store never lost all its nodes at once. That is no default, since a store may live in memory by design. */
export function killAllAdvice({ drill, clusters }: DrillHistory): readonly string[] {
  if (!drill.consistency) return [];
  for (const timeline of clusters)
    for (const [{ type }, { nodes }] of replay(timeline))
      if (type === 'node' && [...nodes.values()].filter((state) => state === 'killed').length >= drill.nodes) return [];
  return [`Not tried: killing all nodes at once. If the data must survive that, try ${option('scenario', 'kill-all')}.`];
}

/** Summarizes the writes, without claiming that unchecked ones survived. */
function writesText({ acknowledged, indeterminate, lost, duplicated, unchecked }: WriteCounts): string {
  const made = `Writes: ${acknowledged} acknowledged, ${indeterminate} indeterminate`;
  const fates = `${lost} lost, ${duplicated} duplicated`;
  if (unchecked === acknowledged) return `${made}${duplicated > 0 ? `, ${duplicated} duplicated` : ''}. Whether any was lost is unknown.`;
  return unchecked === 0 ? `${made}, ${fates}.` : `${made}. Of the ${acknowledged - unchecked} checked: ${fates}.`;
}

const shortList = (items: readonly string[]): string =>
  joinTruncated(
    items.map((item) => truncateLine(item, 60)),
    4,
  );

const presentLines = (lines: readonly OptionalLine[]): readonly string[] => lines.filter((line) => typeof line === 'string');

const sortedUnique = (items: readonly string[]): readonly string[] => [...new Set(items)].sort();
