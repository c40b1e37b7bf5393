/** The invariants of a drill. `eventually` must hold once the cluster has settled, and the others at every look, also during a fault. */
import type { Holder, Invariant, Look, Pid } from '../../history/drill';
import { didNotReturn } from '../../history/result';
import { placeOf, subjectOf } from './names';
import type { LookOracle, OracleContext, Problem } from './problem';
import { isRole, liveHolders, nodeOf, upNodes } from './state';
import { linesByAnswer, nodesText } from './text';

/**
 * How long a name must have two holders to count as an overlap. Nodes answer at different moments, so one look can see both ends of a
 * handover.
 */
export const overlapMs = 900;

export const isExclusive = ({ kind }: Invariant): boolean => kind === 'at-most-one' || kind === 'unique-name';

/** Whether a node missed a look, or the invariant `name` did not return in time. */
export const isUnanswered = (look: Look | undefined, name: string): boolean =>
  !look || look.unread.includes(`the invariant ${JSON.stringify(name)}: no answer`);

/** For each name with several holders, the time since which each is known to have held it continuously. */
export type HeldSinceByName = Map<string, Map<Pid, number>>;

/** Updates `claims` with the last look, and returns the names that two holders have held together for `overlapMs`. */
export function confirmedOverlaps({ state }: OracleContext, claims: HeldSinceByName): ReadonlyMap<string, readonly Pid[]> {
  const held = liveHolders(state);
  const up = upNodes(state);
  const overlaps = new Map<string, readonly Pid[]>();
  const shared = [...held].flatMap(([key, holders]) => (holders.length > 1 ? [key] : []));
  for (const key of new Set([...claims.keys(), ...shared])) {
    const before = claims.get(key) ?? new Map<Pid, number>();
    const holders = (held.get(key) ?? []).map(({ pid }) => pid);
    // Assume that a running node still holds the name if it missed this look, or if its invariant timed out during a cut (`tickMs` is set
    // only then, and never in older histories). A frozen node is not up, so its holding time starts again when it wakes.
    const hasMissed = (look: Look | undefined) =>
      state.links.tickMs === undefined ? !look : isUnanswered(look, state.names.get(key)?.name ?? '');
    const silent = [...before].filter(([pid]) => up.includes(nodeOf(pid)) && hasMissed(state.looks.get(nodeOf(pid))));
    const now = new Map([...silent, ...holders.map((pid) => [pid, before.get(pid) ?? state.at] as const)]);
    if (now.size > 1) claims.set(key, now);
    else claims.delete(key);
    const lasting = holders.filter((pid) => state.lookedSince - (now.get(pid) ?? Infinity) >= overlapMs);
    if (lasting.length > 1) overlaps.set(key, lasting);
  }
  return overlaps;
}

/** Whether the invariant restricts this role or name. `unique_name` may omit the registry or scope of a Horde or syn name. */
export function invariantCovers({ kind, name }: Invariant, holder: Pick<Holder, 'registry' | 'name'>): boolean {
  if (kind === 'at-most-one') return holder.registry === 'role' && holder.name === name;
  if (kind !== 'unique-name' || isRole(holder)) return false;
  const isScoped = holder.registry === 'horde' || holder.registry === 'syn';
  return holder.name === name || (isScoped && holder.name.slice(holder.name.indexOf(', ')) === `, ${name}}`);
}

/** The overlap as a problem, if an invariant forbids it. */
export function forbiddenOverlap(moment: OracleContext, key: string, pids: readonly Pid[]): Problem | undefined {
  const record = moment.state.names.get(key);
  if (!record) return undefined;

  const invariant = moment.history.drill.invariants.find((each) => invariantCovers(each, record));
  if (!invariant) return undefined;
  const nodes = [...new Set(pids.map(nodeOf))].sort();
  const subject = subjectOf(record);
  const details = [`${subject} is ${record.registry === 'role' ? 'true' : 'held'} on ${nodesText(nodes)}`];
  return { kind: 'overlap', key: `overlap ${key}`, subject, place: placeOf(moment, record) ?? invariant.place, nodes, details };
}

export function brokenInvariants({ history, baseline, state }: OracleContext): readonly Problem[] {
  if (history.drill.expressions.setup && (state.setupAt === undefined || state.lookedSince < state.setupAt)) return [];
  return history.drill.invariants.flatMap(({ kind, name, place, target }): readonly Problem[] => {
    const nodes = [...state.looks].flatMap(([label, { broken }]) => (broken.includes(name) ? [label] : []));
    if (kind !== 'always' || nodes.length === 0) return [];
    const details = [`"${name}" is false on ${nodesText(nodes)}`];
    if (baseline.controlBroken.has(name)) details.push('It was also false on a single node without faults.');
    return [{ kind: 'always-false', key: `always ${name}`, subject: `"${name}"`, place: target ?? place, nodes, details }];
  });
}

export const eventualInvariantsOracle: LookOracle = ({ history, state }) =>
  history.drill.invariants.flatMap(({ name, place, target }): readonly Problem[] => {
    const goals = [...state.looks].flatMap(([label, { unmet = [] }]) =>
      unmet.flatMap((each) => (each.name === name ? { ...each, label } : [])),
    );
    const answers = goals.map(({ label, answer }) => [label, answer] as const);
    if (answers.length === 0) return [];
    const about = { key: `eventually ${name}`, subject: `"${name}"`, place: target ?? place, nodes: answers.map(([label]) => label) };
    const details = linesByAnswer(answers).map((line) => `"${name}" on ${line}`);
    const isMistake = !state.fault && answers.length === state.looks.size && goals.every((goal) => didNotReturn(goal.class));
    if (!isMistake) return [{ ...about, kind: 'never-true', details }];
    return [{ ...about, kind: 'unknown', details: [`"${name}" fails on every node, even without a fault: ${answers[0]?.[1]}`] }];
  });
