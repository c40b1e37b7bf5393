/** Checks that `observe` returns the same value on every node and, where `mustSurvive` applies, the same value as after the setup. */
import { countWithNoun } from '../../../core/text/words';
import type { ElementSample, Label, Observation, ObservedValue } from '../../history/drill';
import type { Place } from '../../history/place';
import type { ClusterState } from './cluster-state';
import { containsNodeName } from './names';
import type { LookOracle, OracleContext, Problem } from './problem';
import { mayHaveWritten } from './script';
import { upNodes } from './state';
import { joinTruncated, linesByAnswer } from './text';

export function observations(state: ClusterState): readonly (readonly [Label, Observation])[] {
  return [...state.looks].flatMap(([label, { observed }]) => (observed ? [[label, observed] as const] : []));
}

/** Returns the location of the user function that one of these expressions calls, or else that of the drill. */
export function targetOf(
  { history: { drill } }: Pick<OracleContext, 'history'>,
  ...names: readonly ('observe' | 'write')[]
): Place | undefined {
  return names.map((name) => drill.expressions[name]?.target).find(Boolean) ?? drill.place;
}

/**
 * Guesses the source location of the process that holds the observed state. Candidates are the named processes that have had several
 * holders.
 * Prefers one in the file of the function that `observe` calls. If it calls no user function, prefers one that it names, then one in the
 * file that the setup calls.
 * Falls back to the only candidate, unless `observe` calls a user function and the nodes disagree: they then probably do not query one
 * process.
 */
function guessStateHolderPlace({ history: { drill }, state }: OracleContext, nodesAgree: boolean): Place | undefined {
  const { observe, setup } = drill.expressions;
  if (!observe || !state.fault) return undefined;
  const moved = [...state.names.values()].flatMap(({ name, holders }) => {
    const process = [...holders.values()].at(-1);
    return holders.size > 1 && process?.place ? [{ name, place: process.place }] : [];
  });
  const only = (some: typeof moved) =>
    new Set(some.map(({ place }) => `${place.path}:${place.line}`)).size === 1 ? some[0]?.place : undefined;
  const inFileOf = (target: Place | undefined) => only(moved.filter(({ place }) => place.path === target?.path));
  if (observe.target) return inFileOf(observe.target) ?? (nodesAgree ? only(moved) : undefined);
  return only(moved.filter(({ name }) => observe.text.includes(name))) ?? inFileOf(setup?.target) ?? only(moved);
}

/**
 * Whether the observed value must survive faults unchanged. False if the drill has no setup or no `expected` value, if the value changes
 * without faults, or if its shortened text contains a node name, which a takeover may change.
 */
export function mustSurvive(
  { history, baseline }: Pick<OracleContext, 'history' | 'baseline'>,
  expected: Observation | undefined,
): boolean {
  if (!expected || !('text' in expected) || !history.drill.expressions.setup || baseline.observationDrifts) return false;
  return !containsNodeName(expected.text);
}

export const observedValueOracle: LookOracle = (moment) => {
  const { history, baseline, state } = moment;
  const { expressions, nodes: size } = history.drill;
  const all = observations(state);
  if (!expressions.observe || all.length === 0 || (expressions.setup && state.setupAt === undefined)) return [];
  const subject = expressions.observe.text;
  const details = linesByAnswer(all.map(([label, observation]) => [label, textOf(observation)]));
  const nodesAgree = new Set(all.map(([, observation]) => ('digest' in observation ? observation.digest : textOf(observation)))).size === 1;
  const problem = (kind: Problem['kind'], nodes: readonly Label[], lines = details): readonly Problem[] => [
    { kind, key: kind, subject, place: guessStateHolderPlace(moment, nodesAgree) ?? targetOf(moment, 'observe'), nodes, details: lines },
  ];

  const failing = all.flatMap(([label, observation]) => ('error' in observation ? [label] : []));
  // Ignore failed reads unless a majority is up, since a store that needs a quorum rightly refuses them.
  if (failing.length > 0 && upNodes(state).length * 2 <= size) return [];
  if (failing.length === all.length && !state.expected && state.writes.length === 0) {
    return [{ kind: 'unknown', key: 'unobserved', subject, nodes: failing, details: [`${subject} failed on every node: ${details[0]}`] }];
  }
  if (failing.length > 0) return problem('state-unreadable', failing);

  const values = all.flatMap(([label, observation]) => ('digest' in observation ? [[label, observation] as const] : []));
  const isLong = ({ text }: ObservedValue) => text.length > maxFullValueLength;
  const { expected } = state;
  if (expected && 'digest' in expected && mustSurvive(moment, expected)) {
    const changed = values.filter(([, { digest, differsOnlyInNodes }]) => digest !== expected.digest && !differsOnlyInNodes);
    const asDifference = changed.every(([, value]) => value.lost && (isLong(expected) || isLong(value)));
    const lines = asDifference
      ? linesByAnswer(values.map(([label, value]) => [label, changeSinceSetupText(value)]))
      : [`before: ${expected.text}`, ...details];
    if (mayHaveWritten(history, state)) {
      const [[, value] = []] = changed.filter(([, { lost }]) => lost?.count !== 0);
      const why = `${subject} changed from ${expected.text} to ${value?.text}, by a fault or by a call of the steps. Assert its value there, and remove \`observe\`.`;
      if (value && nodesAgree) return problem('unknown', [], [why]);
    } else if (changed.length > 0)
      return problem(
        'state-lost',
        changed.map(([label]) => label),
        lines,
      );
  }
  if (baseline.observationDrifts || new Set(values.map(([, { digest }]) => digest)).size <= 1) return [];
  const asDifference = values.every(([, { unshared }]) => unshared) && values.some(([, value]) => isLong(value));
  return problem('state-differs', [...state.looks.keys()], asDifference ? nodeDifferenceLines(values, details) : details);
};

/** Values longer than this are shown as a diff. */
const maxFullValueLength = 80;

function elementsText({ count, some }: ElementSample): string {
  return [...some, ...(count > some.length ? [`and ${count - some.length} more`] : [])].join(', ');
}

function nodeDifferenceLines(values: readonly (readonly [Label, ObservedValue])[], whole: readonly string[]): readonly string[] {
  if (values.every(([, { unshared }]) => !unshared?.count))
    return ['The nodes have the same elements, in a different order or arrangement. If that does not matter, sort the value.', ...whole];
  const lines = linesByAnswer(values.map(([label, { unshared }]) => [label, unshared?.count ? elementsText(unshared) : 'none of them']));
  return ['The elements that not all nodes have:', ...lines];
}

function changeSinceSetupText({ lost, added }: ObservedValue): string {
  if (!lost || !added) return 'as after the setup';
  const part = (verb: string, elements: ElementSample) =>
    elements.count > 0 ? [`${verb} ${countWithNoun(elements.count, 'element')} (${elementsText(elements)})`] : [];
  return [...part('lost', lost), ...part('gained', added)].join(' and ') || 'the same elements as after the setup, in a different order';
}

function textOf(observation: Observation): string {
  if ('error' in observation) return observation.error;
  return 'text' in observation ? observation.text : joinTruncated(observation.values) || 'no values';
}
