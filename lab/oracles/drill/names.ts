/** Checks that each cluster-wide name has one live holder known to every node, and that no former holder keeps running unregistered. */

import { getOrCreate } from '../../../core/text/collections';
import type { Holder, Label, Look, Pid, Process } from '../../history/drill';
import type { Place } from '../../history/place';
import { isFromSetup, isFromWorkload, modulesOf } from './baseline';
import type { ClusterState, NameRecord } from './cluster-state';
import type { LookOracle, OracleContext, Problem } from './problem';
import { isRole, liveHolders, liveProcesses, nameKey, nodeOf, upNodes } from './state';
import { nodesText } from './text';
import { awaitsSetup, joinedViews } from './views';

export const namesOracle: LookOracle = (moment) => {
  const { state, baseline } = moment;
  const held = liveHolders(state);
  const processes = liveProcesses(state);
  const holding = new Set([...held.values()].flat().map(({ pid }) => pid));

  // In a deploy, do not require the control node's names: it runs the new version, and the old one may lack them.
  const expected = state.versions.size > 0 ? [] : baseline.permanent;

  return [...new Map([...expected, ...state.names])].flatMap(([key, record]): readonly Problem[] => {
    // A name that contains a pid, reference or port is expected to disappear with it.
    if (/#(?:PID|Reference|Port)</.test(record.name) || isRoleUnreadable(state, record)) return [];
    const holders = held.get(key) ?? [];
    const problem = (kind: Problem['kind'], nodes: readonly string[], detail: string, identity = ''): Problem => ({
      kind,
      key: `${kind} ${key} ${identity}`,
      subject: subjectOf(record),
      module: modulesOf(record)[0],
      place: placeOf(moment, record),
      nodes,
      details: [`${subjectOf(record)} ${detail}`],
    });
    const nodesOf = (pids: readonly Pid[]) => [...new Set(pids.map(nodeOf))].sort();
    const unnamed = state.names.has(key) ? [...record.holders.keys()].filter((pid) => processes.has(pid) && !holding.has(pid)) : [];
    const [holder] = holders;

    if (!holder) {
      const need = holderExpectation(moment, key, record);
      if (need === 'none') return [];
      const fate =
        unnamed.length > 0 ? `; its process runs on without the name on ${nodesText(nodesOf(unnamed))}` : lastHolderText(state, key);
      const nodes = state.names.has(key) ? nodesOf(record.last) : [];
      return [
        {
          ...problem(isRole(record) ? 'no-leader' : 'no-holder', nodes, `has no holder${fate}`),
          doubtful: need === 'likely',
          runsOn: unnamed.length > 0,
        },
      ];
    }
    // Whether the node's previous look showed `pid` as the holder. Nodes answer at different moments, so a single look can catch a name
    // mid-registration or mid-removal.
    const saw = (label: Label, pid: Pid) => {
      const earlier = state.earlierLooks.get(label);
      return earlier && holdersIn(earlier).get(key) === pid;
    };
    // Whether the holder registered only since the previous look, so that nodes may still disagree. Its own node may have answered just
    // before the registration; the holder is then new if no node listed it in the previous look.
    const isNew = ({ pid }: Holder) =>
      !isRole(record) &&
      saw(nodeOf(pid), pid) === false &&
      (holdersIn(state.looks.get(nodeOf(pid))).get(key) === pid || [...state.looks.keys()].every((label) => saw(label, pid) === false));
    if (holders.length > 1) {
      const pids = holders.map(({ pid }) => pid).sort();
      return isNodeLocal(moment, record) || holders.filter((each) => !isNew(each)).length < 2
        ? []
        : [
            problem(
              'two-holders',
              nodesOf(pids),
              `is ${record.registry === 'role' ? 'true' : 'held'} on ${nodesText(nodesOf(pids))}`,
              pids.join(),
            ),
          ];
    }
    if (isRole(record)) return [];
    const twins = unnamed.filter((pid) => isUnregisteredDuplicate(moment, key, record, processes.get(pid)));
    if (twins.length > 0) {
      const detail = `is held on node ${nodeOf(holder.pid)}, and its former holder runs on without it on ${nodesText(nodesOf(twins))}`;
      return [problem('twin', nodesOf([holder.pid, ...twins]), detail, twins.sort()[0])];
    }
    const unaware = [...state.looks].flatMap(([label, look]) =>
      holdersIn(look).get(key) === holder.pid || saw(label, holder.pid) ? [] : [label],
    );
    if (unaware.length === 0 || isNew(holder) || isNodeLocal(moment, record)) return [];
    return [
      problem('name-unknown', unaware, `is held on node ${nodeOf(holder.pid)}, but not found from ${nodesText(unaware)}`, holder.pid),
    ];
  });
};

const holdersOfLooks = new WeakMap<Look['names'], ReadonlyMap<string, Pid>>();

/** The holder of each name as one node sees it, by `nameKey`. */
function holdersIn(look: Look | undefined): ReadonlyMap<string, Pid> {
  const names = look?.names ?? [];
  return getOrCreate(holdersOfLooks, names, () => new Map(names.map((holder) => [nameKey(holder), holder.pid])));
}

export function subjectOf({ registry, name }: Pick<Holder, 'registry' | 'name'>): string {
  if (registry === 'role') return `"${name}"`;
  return isRole({ registry }) ? `the leader of ${name}` : name;
}

/**
 * Whether some node failed to report this role or Oban leader. Reading those runs a query that can fail or time out, whereas registries are
 * read from ETS.
 */
function isRoleUnreadable(state: ClusterState, { registry, name }: NameRecord): boolean {
  if (registry !== 'role' && registry !== 'oban') return false;
  const word = registry === 'role' ? name : 'Oban';
  return [...state.looks.values()].some(({ unread }) => unread.some((what) => what.includes(word)));
}

/** Whether each node has its own: a `:ra` cluster that does not span nodes, or a Horde registry that the setup may yet join. */
function isNodeLocal(moment: OracleContext, { registry, name }: NameRecord): boolean {
  if (registry === 'horde') return awaitsSetup(moment) && ![...joinedViews(moment)].some((key) => key.startsWith('horde '));
  return registry === 'ra' && !joinedViews(moment).has(`ra ${name}`);
}

/** Whether the name should have a holder now. */
function holderExpectation({ history, baseline, state }: OracleContext, key: string, record: NameRecord): 'certain' | 'likely' | 'none' {
  const modules = modulesOf(record);
  const hasMajority = upNodes(state).length * 2 > history.drill.nodes;
  const here = state.names.has(key);
  if (isRole(record)) return here && (hasMajority || baseline.permanent.has(key)) ? 'certain' : 'none';
  if (containsNodeName(record.name) || baseline.transientNames.has(key)) return 'none';
  const fromSetup = here && isFromSetup(state, record);
  if (!fromSetup && modules.some((module) => baseline.perNodeModules.has(module))) return 'none';
  // A name with a number or a string may be generated anew at each start, so expect the control's name only if a cluster has had it too.
  if (baseline.permanent.has(key)) return baseline.seenInCluster.has(key) || !/[\d"]/.test(record.name) ? 'certain' : 'none';

  if (!record.isLasting || !hasMajority || isFromWorkload(state, record) || record.last.some((pid) => record.exits.get(pid)?.finished))
    return 'none';
  // After a fault, the drill restarts only the processes that its initial calls started. A name that first appeared later may stay
  // unregistered.
  if (!fromSetup && history.drill.calls?.length && record.firstSeenAt > (state.setupAt ?? Infinity)) return 'none';
  if (!fromSetup && modules.some((module) => baseline.transientModules.has(module))) return 'none';
  if (!fromSetup && !state.judgedAt.some((at) => at >= record.firstSeenAt)) return 'none';
  const diedWithNode = record.last.every((pid) => record.exits.get(pid)?.withNode ?? true);
  if (!diedWithNode || record.last.some((pid) => state.looks.get(nodeOf(pid))?.processes[pid])) return 'certain';
  if (record.last.every((pid) => record.holders.get(pid)?.temporary)) return 'none';
  if (fromSetup && record.last.some((pid) => record.holders.get(pid)?.failsOver === false)) return 'likely';
  // `:global` and syn promise no takeover, and the process may start again on demand, so this is at most a warning. If the setup started it
  // and the drill has `observe`, leave it to that check to find a loss.
  if (record.registry === 'global' || record.registry === 'syn') return fromSetup && history.drill.expressions.observe ? 'none' : 'likely';
  return 'certain';
}

/** Whether the text contains a node name on `127.0.0.1` or `localhost`, as `{:worker, node()}` does in the lab. */
export function containsNodeName(name: string): boolean {
  return /@(?:127\.0\.0\.1|localhost)\b/.test(name);
}

function isUnregisteredDuplicate(
  { baseline }: OracleContext,
  key: string,
  { registry, isLasting }: NameRecord,
  process: Process | undefined,
): boolean {
  if (!process || !isLasting || baseline.transientNames.has(key)) return false;
  // If no healthy cluster has shown which modules run standbys, assume that a process that lost its name is one, unless the registry is
  // Horde.
  return baseline.standbyModules ? !baseline.standbyModules.has(process.module) : registry === 'horde';
}

function lastHolderText(state: ClusterState, key: string): string {
  const record = state.names.get(key);
  const [pid] = record?.last ?? [];
  if (!record || pid === undefined) return '';
  const exit = record.exits.get(pid);
  return exit ? `; its process on node ${nodeOf(pid)} exited with ${exit.reason}` : `; it was on node ${nodeOf(pid)}`;
}

/** Returns the location of the holder's module, or of a user module that the name mentions, as in `{Highlander, Shop.Billing}`. */
export function placeOf({ history, baseline, state }: OracleContext, record: NameRecord): Place | undefined {
  if (record.registry === 'role') {
    const invariant = history.drill.invariants.find(({ name }) => name === record.name);
    return invariant?.target ?? invariant?.place;
  }
  const places = [...record.holders.values()].flatMap((process) => process?.place ?? []);
  // A module that neither starts nor registers a process is located at its `defmodule`, usually line 1, so prefer any other line.
  const own = places.find(({ line }) => line > 1);
  if (own) return own;
  const words: readonly string[] = record.name.match(/[A-Z][\w.]*/g) ?? [];
  const mentioned = [...baseline.singletons.values(), ...liveProcesses(state).values()].find(
    ({ module, place }) => place && place.line > 1 && words.includes(module),
  );
  return mentioned?.place ?? history.landmarks[record.registry] ?? places[0];
}
