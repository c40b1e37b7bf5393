/** Decides which watched names and views belong to the user's code, since those of dependencies do not count as coverage. */
import type { DrillHistory, Invariant, Look, MembershipView, Process } from '../../history/drill';
import type { Baseline } from './baseline';
import type { NameRecord } from './cluster-state';

export interface OwnCode {
  isName(record: NameRecord): boolean;
  isView(view: MembershipView): boolean;
  /** The user's modules whose processes ran, but held no name, were in no group and were no singleton. */
  readonly otherModules: readonly string[];
}

const isOwn = (process: Process | undefined): boolean => process?.place !== undefined || process?.own === true;

export const reachesOwnCode = (expression: Pick<Invariant, 'target' | 'own'> | undefined): boolean =>
  expression?.target !== undefined || expression?.own === true;

/** Extracts the pid from a view member. A presence has the form `{topic, key} pid`. */
const pidOf = (member: string): string => member.slice(member.lastIndexOf(' ') + 1);

export function ownCodeOf({ landmarks }: DrillHistory, baseline: Baseline, looks: readonly Look[]): OwnCode {
  const processes = new Map(looks.flatMap((look) => Object.entries(look.processes)).filter(([, process]) => isOwn(process)));
  const pids = new Set(
    looks.flatMap(({ names, views }) => [...names.map(({ pid }) => pid), ...views.flatMap(({ members }) => members.map(pidOf))]),
  );
  const checked = new Set([...baseline.singletons.keys(), ...[...pids].map((pid) => processes.get(pid)?.module)]);
  return {
    isName: ({ registry, holders }) => (registry === 'ra' ? landmarks.ra !== undefined : [...holders.values()].some(isOwn)),
    // Mnesia and `:ra` count if the user's code uses them. Other views need one of the user's processes as a member. Horde's list of nodes
    // therefore never counts: it would agree even if Horde ran none of the user's processes.
    isView: ({ kind, members }) =>
      kind === 'mnesia' || kind === 'ra' ? landmarks[kind] !== undefined : members.some((member) => processes.has(pidOf(member))),
    otherModules: [...new Set([...processes.values()].map(({ module }) => module))].filter((module) => !checked.has(module)).sort(),
  };
}
