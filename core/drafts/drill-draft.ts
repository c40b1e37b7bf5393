/**
 * Generates a drill file that tries to reproduce a finding. Parts that cannot be inferred from the code become
 * TODO placeholders.
 */

import type { Code } from '../analysis/summaries/project-code';
import { definitionOf } from '../analysis/values/data-flow';
import { callsIn, type FileFacts, type ModuleDef, textOf } from '../elixir/facts';
import type { Expr } from '../elixir/ir';
import { scopedRegistries } from '../libraries/functions';
import type { LintFinding } from '../lint/linter';
import { nameOfStart, registrationsIn } from '../project/usage/cluster-names';
import { fileStemOf } from '../text/elixir';
import type { Range } from '../text/positions';
import type { LabFile } from '../workspace/protocol';
import { leaderTestOf } from './leader-expression';
import { type Draft, fileHeaderLines, indented, isAlias, todo } from './placeholders';
import { draftSecondNodeDrill } from './second-node';

/** A finding's location and context. `module` is undefined outside a module, as in a config file. */
interface FindingSite {
  readonly file: FileFacts;
  readonly range: Range;
  readonly code: Code | undefined;
  readonly module: ModuleDef | undefined;
  /** The module's name, or "the application". Used in the drill's title. */
  readonly subject: string;
}

/** Returns undefined if no drill can reproduce the finding. */
type Drafter = (site: FindingSite) => Draft | undefined;

/** The drill generators, by rule id. */
export const drafters: Readonly<Record<string, Drafter>> = {
  'bootstrap-by-sleep': ({ subject }) => ({ title: `${subject} forms one cluster`, lines: ['scenarios [:boot_together, :meet]'] }),
  'clock-wall-lease': draftLeaseDrill,
  'election-by-node-order': (site) => draftElectionDrill(site, 5, site.range),
  'election-without-quorum': (site) => draftElectionDrill(site, 5),
  'leader-never-steps-down': (site) => draftElectionDrill(site, 5),
  'global-conflict-message-unhandled': draftNameConflictDrill,
  'global-default-resolver-kills': draftUniqueNameDrill,
  'global-name-already-started': (site) => draftSingletonDrill(site, 'starts on every node', [':boot']),
  'global-singleton-no-takeover': (site) => draftSingletonDrill(site, 'runs again when its node is lost', [':kill', ':rolling']),
  'horde-name-conflict-swallowed': draftNameConflictDrill,
  'horde-quorum-not-enforced': (site) => draftLibraryQuorumDrill(site, 3),
  'horde-quorum-with-auto-members': (site) => draftLibraryQuorumDrill(site, 3),
  'mnesia-no-partition-strategy': (site) => draftMnesiaDrill(site, 'is one database again after a cut', [':cut']),
  'mnesia-schema-from-visible-nodes': (site) => draftMnesiaDrill(site, 'is one database after a boot', [':boot', ':boot_together']),
  'quorum-forgets-self': draftStrictQuorumDrill,
  'quorum-from-visible-nodes': (site) => draftElectionDrill(site, 5),
  // With an even number of nodes, both halves pass the check.
  'quorum-half-is-not-majority': (site) => draftElectionDrill(site, 4),
  'quorum-over-strict': draftStrictQuorumDrill,
  'ra-stale-read': draftStaleReadDrill,
  'register-result-ignored': draftNameConflictDrill,
  'state-on-one-node': ({ code, file, range }) => code && draftSecondNodeDrill(code, file.path, range),
  'swarm-message-unhandled': draftNameConflictDrill,
  'swarm-static-quorum-misconfigured': (site) => draftLibraryQuorumDrill(site, 5),
  'syn-wall-clock-conflict': draftNameConflictDrill,
};

export function draftDrillFile(file: FileFacts, { rule, range }: Pick<LintFinding, 'rule' | 'range'>, code?: Code): LabFile | undefined {
  const module = file.modules.filter((each) => contains(each.range, range)).at(-1);
  if (module && !isAlias(module.name)) return undefined;
  const draft = drafters[rule.id]?.({ file, range, code, module, subject: module?.name ?? 'the application' });
  if (!draft) return undefined;
  const { others = [], helpers } = draft;
  const drills = [draft, ...others].flatMap(({ title, lines }) => [`drill "${title}" do`, ...indented(lines), 'end', '']);
  const body = [...drills, ...(helpers ? [...helpers, ''] : [])];
  return {
    name: `${fileStemOf(module?.name ?? rule.id)}.drill.exs`,
    text: [...fileHeaderLines(rule.id, 'drill', body), ...body].join('\n'),
  };
}

const contains = (outer: Range, { start }: Range): boolean => outer.start <= start && start < outer.end;

const scenariosLine = (names: readonly string[]): string => `scenarios [${names.join(', ')}]`;

const halvesOf = (nodes: number): readonly number[] => [Math.ceil(nodes / 2), Math.floor(nodes / 2)];

const clusterSizeComment = '# Must be the cluster size that your code expects.';

function draftElectionDrill(site: FindingSite, usualSize: number, choice?: Range): Draft {
  const nodes = declaredClusterSize(site) ?? usualSize;
  const sides = halvesOf(nodes);
  // `:kill_in_cut` needs five nodes: the larger side must still have a majority after losing its leader, to elect another.
  const faults = nodes >= 5 ? [':cut', ':kill_in_cut'] : [':cut'];
  return {
    title: `${site.subject} has one leader in a ${sides.join(' | ')} split`,
    lines: [
      clusterSizeComment,
      `nodes ${nodes}`,
      `split [${sides.join(', ')}]`,
      scenariosLine(faults),
      atMostOneLeaderLine(leaderTestOf(site.module, site.code, choice)),
    ],
  };
}

/** Drafts a drill that kills one node. That breaks a quorum of majority + 1 only in clusters of up to four nodes. */
function draftStrictQuorumDrill(site: FindingSite): Draft | undefined {
  const nodes = declaredClusterSize(site) ?? 3;
  if (nodes < 3 || nodes > 4) return undefined;
  return {
    title: `${site.subject} has a leader after one of ${nodes} nodes is lost`,
    lines: [clusterSizeComment, `nodes ${nodes}`, scenariosLine([':kill']), atMostOneLeaderLine(leaderTestOf(site.module, site.code))],
  };
}

/** Drafts a drill only for a leader lease. For other leases, the drill could not query the holder. */
function draftLeaseDrill(site: FindingSite): Draft | undefined {
  const test = leaderTestOf(site.module, site.code);
  if (!test) return undefined;
  return {
    title: `${site.subject} has one leader when a clock jumps`,
    lines: [scenariosLine([':clock', ':freeze']), atMostOneLeaderLine(test)],
  };
}

const atMostOneLeaderLine = (test = todo('a call that returns true only on the leader')): string => `at_most_one "leader", ${test}`;

/**
 * Returns the cluster size declared in a module attribute such as `@cluster_size`. The drill must use it: with another size, even a correct
 * quorum would fail.
 */
function declaredClusterSize({ module }: FindingSite): number | undefined {
  const sizes = [...(module?.attributes ?? [])].flatMap(([name, [value]]) =>
    value?.kind === 'integer' && /^(?:cluster_size|(?:total|expected|num)_nodes|(?:expected_)?node_count)$/.test(name) ? value.value : [],
  );
  return sizes.find((size) => size >= 2 && size <= 9);
}

/** Drafts a drill for a process with a cluster-wide name. The process must be running before the fault. */
function draftSingletonDrill(site: FindingSite, claim: string, faults: readonly string[]): Draft {
  const name = registeredNameSource(site);
  const setup = name === undefined ? [`setup ${todo(`start ${site.subject} under its cluster-wide name`)}`] : [];
  return {
    title: `${site.subject} ${claim}`,
    lines: [scenariosLine(faults), ...setup, ...(name === undefined ? [] : [startInSetupComment, `unique_name ${name}`])],
  };
}

const startInSetupComment = '# If the application does not start this process by itself, start it in `setup`.';

/**
 * Drafts a drill that looks for a duplicate process after the heal. It omits `unique_name`, which would never pass: even with the fix, each
 * side of a cut registers the name.
 */
function draftNameConflictDrill(site: FindingSite): Draft {
  const name = registeredNameSource(site);
  const rest =
    name === undefined
      ? ['# Runs on every node, also during the cut.', `always "it runs", ${todo('find or start the named process, and return true')}`]
      : [startInSetupComment, `# To forbid a second holder during the cut as well: unique_name ${name}`];
  return { title: `${site.subject} has one process for each name after a heal`, lines: [scenariosLine([':cut', ':meet']), ...rest] };
}

function draftUniqueNameDrill(site: FindingSite): Draft {
  const name = registeredNameSource(site);
  return {
    title: `${site.subject} has no second process that a heal would kill`,
    lines: [
      scenariosLine([':cut', ':meet']),
      ...(name === undefined ? draftNameConflictDrill(site).lines.slice(1) : [startInSetupComment]),
      '# Remove this once a resolver merges the two processes.',
      `unique_name ${name ?? todo('the name that it registers')}`,
    ],
  };
}

function draftLibraryQuorumDrill({ subject }: FindingSite, nodes: number): Draft {
  const sides = halvesOf(nodes);
  return {
    title: `${subject} runs a child on one side of a ${sides.join(' | ')} split`,
    lines: [
      `nodes ${nodes}`,
      `split [${sides.join(', ')}]`,
      scenariosLine([':cut']),
      `setup ${todo('start a child that has a cluster-wide name')}`,
      `unique_name ${todo('the name of that child')}`,
    ],
  };
}

function draftStaleReadDrill({ subject }: FindingSite): Draft {
  return {
    title: `${subject} has no stale read in a cut`,
    lines: [
      scenariosLine([':cut']),
      `put ${todo('store the integer i under key')}`,
      `get ${todo('return the integer under key, or nil, through the reported query')}`,
      'consistency :linearizable',
    ],
  };
}

function draftMnesiaDrill({ subject }: FindingSite, claim: string, faults: readonly string[]): Draft {
  return {
    title: `Mnesia of ${subject} ${claim}`,
    lines: [scenariosLine(faults), '# If the application does not create its tables when it starts, create them in `setup`.'],
  };
}

/**
 * Returns, as Elixir source, the name that the module registers nearest to the finding. Undefined if there is none, or it is not a
 * constant.
 */
function registeredNameSource({ file, module, range }: FindingSite): string | undefined {
  if (!module) return undefined;
  const names = [
    ...registrationsIn(file, module).map(({ call, registry, name }) => ({
      call,
      parts: scopedRegistries.includes(registry) ? call.args.slice(0, call.args.indexOf(name) + 1) : [name],
    })),
    ...callsIn(file, module).flatMap((call) => {
      const name = nameOfStart(file, call);
      if (!name) return [];
      const term = definitionOf(file, name.term);
      return { call, parts: scopedRegistries.includes(name.registry) && term.kind === 'tuple' ? term.items.slice(0, 2) : [term] };
    }),
  ];
  const distance = ({ call }: (typeof names)[number]) => (contains(call.range, range) ? 0 : Math.abs(call.range.start - range.start));
  const [nearest] = names.sort((a, b) => distance(a) - distance(b));
  const [first, ...more] = nearest?.parts ?? [];
  return first && (more.length === 0 ? constantOf(file, first) : tupleOf(file, [first, ...more]));
}

function constantOf(file: FileFacts, term: Expr, depth = 4): string | undefined {
  const e = definitionOf(file, term);
  if (e.kind === 'alias') return isAlias(e.name) ? e.name : undefined;
  if (e.kind === 'tuple' && depth > 0) return tupleOf(file, e.items, depth - 1);
  const isLiteral = e.kind === 'atom' || e.kind === 'integer' || (e.kind === 'string' && e.parts.every((part) => typeof part === 'string'));
  return isLiteral && !textOf(file, e.range).includes('\n') ? textOf(file, e.range) : undefined;
}

function tupleOf(file: FileFacts, terms: readonly Expr[], depth?: number): string | undefined {
  const items = terms.map((term) => constantOf(file, term, depth));
  return items.includes(undefined) ? undefined : `{${items.join(', ')}}`;
}
