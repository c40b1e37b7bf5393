import { compositionOf } from '../../analysis/calls/value-composition';
import { roleOf } from '../../analysis/sources/file-role';
import { type Code, codeAround } from '../../analysis/summaries/project-code';
import { branchesAround, dependenciesInFileOf, precedes } from '../../analysis/values/data-flow';
import { constantOf } from '../../analysis/values/evaluation/evaluate';
import { callsTo, enclosing, exprsAt, exprsIn, type FileFacts, functionClauseOf, groupBy, onceFor } from '../../elixir/facts';
import { arrowValuesOf, type Call, conditionOf, descendants, type Expr, isAtom, keywordValue } from '../../elixir/ir';
import { firstUpTo, noteDepth } from '../../incremental/caps';
import type { Finding, Rule } from '../../lint/rule';
import { childrenIn } from '../../project/children';
import type { ProjectFacts } from '../../project/project';
import {
  mayConnect,
  precedesDiscoveryIn,
  startOrderOf,
  startsBeforeDiscovery,
  startsDiscovery,
  supervisorCallsIn,
} from '../../project/usage/discovery-order';
import { nodeListFunctions, nodeListingOptionOf, nodeListReadFor } from './analysis/node-list-reads';

export default {
  id: 'node-list-before-discovery',
  summary: 'The connected nodes are read at boot before node discovery has started, so the list is always empty.',
  category: 'consistency',
  severity: 'warning',
  reportsAtOrigin: true,
  whyNoEdit: 'The cure depends on when discovery connects the nodes, and on whether they have fixed names.',
  triggers: { words: ['Supervisor', 'config'], pattern: /\bSupervisor\.(?:start_link|init)\b|\bNode\.list\b|:erlang\.nodes\b/ },

  *check(file, { project }) {
    const findings =
      roleOf(file.path) === 'setting'
        ? checkConfigReads(file)
        : firstSupervisorCalls(file).flatMap((call) => checkChildSpecs(file, project, call));
    if (findings.length > 0 && !(project && waitsForNodes(project))) yield* findings;
  },
} satisfies Rule;

/** Whether the project mentions a `sync_nodes_*` kernel setting, which connects nodes before any application starts. */
const waitsForNodes = ({ code, release }: ProjectFacts): boolean =>
  code.mentions('sync_nodes_') || release.some(({ name, value }) => `${name} ${value}`.includes('sync_nodes_'));

function checkConfigReads(file: FileFacts): readonly Finding[] {
  const reads = callsTo(file, nodeListFunctions).filter(({ args }) => args.length === 0);
  if (reads.length === 0 || callsTo(file, ['Node.connect', 'Node.ping']).length > 0) return [];
  return reads
    .filter((read) => !functionClauseOf(file, read) && !enclosing(file, read, 'fn'))
    .map((read) => ({
      range: read.range,
      message:
        'Node list read in configuration: no node is connected yet, so it is always empty. List the nodes, or read them after discovery starts.',
    }));
}

/**
 * Returns up to four supervisor starts per function clause. Only the first to run is sure to precede any discovery that they start, but in
 * alternative branches each could be first. Four is a heuristic cap.
 */
const firstSupervisorCalls = (file: FileFacts): readonly Call[] =>
  [...groupBy(supervisorCallsIn(file), (call) => functionClauseOf(file, call)).values()].flatMap((calls) =>
    firstUpTo(calls, 4, 'supervisors that a function starts', noteDepth),
  );

const childModulesIn = onceFor(
  (file: FileFacts) =>
    new Map(childrenIn(file).flatMap(({ module, range }) => exprsAt(file, range).map((spec) => [spec, module] as const))),
);

function checkChildSpecs(file: FileFacts, project: ProjectFacts | undefined, call: Call): readonly Finding[] {
  const code = codeAround(file, project);
  const own = functionClauseOf(file, call);
  const parts = new Set(call.args.slice(0, 1).flatMap((list) => dependenciesInFileOf(file, list)));
  const reads = [...parts].flatMap((spec) => {
    const child = childModulesIn(file).get(spec);
    const read =
      child && (nodeListReadFor(code, file, spec) ?? nodeListInStartCondition(code, file, spec) ?? nodeListMfaOption(file, child, spec));
    return child && read ? { child, spec, read } : [];
  });
  if (reads.length === 0) return [];
  const named = (e: Expr): string | undefined => (e.kind === 'alias' ? e.name : e.kind === 'call' && !e.local ? e.module : undefined);
  const discovery = [...parts].find((e) => named(e) !== undefined && startsDiscovery(code, named(e) ?? ''));
  const isEarly = project && own && startsBeforeDiscovery(project, own.def.module.name);
  if (!(isEarly ?? discovery)) return [];
  const connectsBefore = (place: Expr): boolean =>
    exprsIn(file, functionClauseOf(file, place) ?? file).some(
      (e) => e.kind === 'call' && !parts.has(e) && precedes(file, e, place) && mayConnect(code, file, e),
    );
  if (connectsBefore(call)) return [];
  const order = startOrderOf(file, call);

  return reads.flatMap(({ child, spec, read }): readonly Finding[] => {
    if (read.kind === 'call' && (mayConnect(code, file, read) || (functionClauseOf(file, read) !== own && connectsBefore(read)))) return [];
    const isListedFirst = precedesDiscoveryIn(code, order, child) ?? (discovery ? undefined : true);
    if (read.kind === 'tuple' ? !isListedFirst : isUpdatedOnNodeEvents(code, file, child, spec)) return [];
    const isArgument = read.kind === 'call' && nodeListReadFor(code, file, spec) === read;
    const outcome =
      isArgument || read.kind === 'tuple' ? 'every node starts this child without its peers' : 'every node decides as if it were alone';
    const advice = read.kind === 'tuple' ? 'Start this child after discovery.' : 'Read it after discovery has started.';
    return [
      {
        range: read.range,
        about: `${read.range.start}`,
        message: `Node list read before discovery starts: it is always empty, so ${outcome}. ${advice}`,
        ...(discovery && { related: [{ message: 'Discovery starts here, after the list is read.', range: discovery.range }] }),
      },
    ];
  });
}

/** Finds a node list read in a condition that decides whether the child is started. */
function nodeListInStartCondition(code: Code, file: FileFacts, spec: Expr): Call | undefined {
  const tested = [...branchesAround(file, spec)].flatMap(({ branch }) =>
    branch.kind === 'with' ? arrowValuesOf(branch) : (conditionOf(branch) ?? []),
  );
  return tested.map((value) => nodeListReadFor(code, file, value)).find(Boolean);
}

/** Finds `{Node, :list, []}` in an option that the child evaluates once, when it starts. */
function nodeListMfaOption(file: FileFacts, child: string, spec: Expr): Expr | undefined {
  const option = nodeListingOptionOf(child, spec);
  const [module, name] = option?.kind === 'tuple' ? option.items.map((item) => constantOf(file, item)) : [];
  return nodeListFunctions.includes(`${module}.${name?.slice(1)}`) ? option : undefined;
}

/**
 * Whether the list is probably only an initial value: the child lists or monitors the nodes itself, or a file that monitors nodes refers to
 * the child.
 */
function isUpdatedOnNodeEvents(code: Code, file: FileFacts, child: string, spec: Expr): boolean {
  const parts = [...descendants(spec)];
  if (parts.some((e) => isAtom(keywordValue(e, 'monitor_nodes'), 'true'))) return true;
  const watches = ({ calls }: { readonly calls: string }): boolean => calls === ':net_kernel.monitor_nodes';
  if (code.functionsOf(child).some(({ steps }) => steps.some((step) => watches(step) || nodeListFunctions.includes(step.calls))))
    return true;
  const given = parts.flatMap((e) => keywordValue(e, 'name') ?? []);
  const names = [child, ...compositionOf(file, given).modules];
  const library = code.moduleNamed(child) ? undefined : `${child.split('.')[0]}.`;
  const isAbout = (name: string): boolean =>
    names.includes(name) || (library !== undefined && name.startsWith(library) && !code.moduleNamed(name));
  return code
    .filesWith(['monitor_nodes'])
    .some(({ functions }) => functions.some(({ steps }) => steps.some(watches)) && functions.some((each) => each.names.some(isAbout)));
}
