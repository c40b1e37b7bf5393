/** Determines which nodes take part in a module's election, and whether anything but node names decides it. */

import { nodeListingCallBehind, shrinkageOf } from '../../../analysis/nodes/visible-nodes';
import { conditionsOf } from '../../../analysis/values/control-dependence';
import { calledFunction, dependenciesInFileOf, dependenciesOf, exprsRunBy } from '../../../analysis/values/data-flow';
import { hasWord, wordsOfExprs } from '../../../analysis/values/name-words';
import { exprsIn, type FileFacts, type ModuleDef, parentOf, textOf } from '../../../elixir/facts';
import { arrowValuesOf, type Call, calledName, containsKind, type Expr, keywordValue, onlyClauseOf, stringValue } from '../../../elixir/ir';
import { clusterStorePattern, hasAnyEffect, libraryFunctionOf } from '../../../libraries/functions';
import { redisModules } from '../../../libraries/redis';
import type { RelatedPlace } from '../../../lint/rule';
import type { ProjectFacts } from '../../../project/project';
import { guardKindOf } from './guard-operations';
import { isOrderComparisonWithSelf } from './takeovers';

/** Whether the candidates may be a subset of the connected nodes: those of a group, of one release, or with some name or role. */
export function electsAmongSubset(file: FileFacts, module: ModuleDef, project: ProjectFacts | undefined): boolean {
  if (subsetSelectionIn(file, module)) return true;
  if (!project) return false;
  const selectsElsewhere = (e: Expr): boolean => {
    const isForeign = e.kind === 'call' && !calledFunction(file, e) && project.code.functionsNamed(calledName(e)).length > 0;
    const source = isForeign ? shrinkageOf(file, e, project.code) : undefined;
    return source !== undefined && project.code.gatherIn(source.at.path, nodeSubsetSelectionsIn).length > 0;
  };
  return (
    (project.umbrella && project.releases.length > 1) ||
    childConditionsOf(module, project).includes('by role') ||
    exprsIn(file, module).some(selectsElsewhere)
  );
}

export const subsetSelectionIn = (file: FileFacts, module: ModuleDef): Expr | undefined =>
  exprsIn(file, module).find((e) => selectsNodes(file, e));

/** Whether every node seems to run one instance of the server: it has no computed name and is not started conditionally. */
export function runsOnEachNode(file: FileFacts, module: ModuleDef, project: ProjectFacts | undefined): boolean {
  const hasNameOfItsOwn = (e: Expr): boolean => {
    const name = e.kind === 'call' && /^GenServer\.start(?:_link)?$/.test(calledName(e)) ? keywordValue(e.args[2], 'name') : undefined;
    return name !== undefined && containsKind(name, 'variable', 'call', 'tuple');
  };
  return !exprsIn(file, module).some(hasNameOfItsOwn) && (!project || childConditionsOf(module, project).length === 0);
}

/** Finds a lock, a shared store, a registered name, a rank or a vote that also affects who leads. `isKnown` selects calls to overlook. */
export function otherArbiterIn(file: FileFacts, module: ModuleDef, isKnown: (e: Expr) => boolean = () => false): Expr | undefined {
  const exprs = exprsIn(file, module).filter((e) => !isKnown(e));
  const arbitrates = (e: Expr): boolean =>
    (guardKindOf(file, e) ?? 'quorum check') !== 'quorum check' || (e.kind === 'call' && usesSharedStore(e));
  const ranks = (e: Expr): boolean =>
    e.kind === 'call' &&
    visibleListOf(file, e) !== undefined &&
    (/_by$/.test(e.name) || predicatesOf(e).some((test) => isOrderComparison(test) && !isOrderComparisonWithSelf(file, test)));
  const votes = (e: Expr): boolean => (e.kind === 'field' || e.kind === 'atom') && !wordsOfExprs(e).isDisjointFrom(votingWords);
  return exprs.find((e) => arbitrates(e) || ranks(e) || votes(e));
}

const votingWords: ReadonlySet<string> = new Set(['vote', 'votes', 'ballot', 'priority']);

const usesSharedStore = (call: Call): boolean =>
  hasAnyEffect(call, 'reads rows', 'changes rows', 'inserts rows') ||
  redisModules.all.test(call.module ?? '') ||
  (clusterStorePattern.test(call.module ?? '') && !/^:e?rpc$/.test(call.module ?? ''));

const nodeSubsetSelectionsIn = (file: FileFacts): readonly number[] => file.exprs.flatMap((e) => (selectsNodes(file, e) ? e.id : []));

/** Whether `e` selects a subset of the nodes: a group's members, or visible nodes filtered by more than order or reachability. */
function selectsNodes(file: FileFacts, e: Expr): boolean {
  if (e.kind === 'call' && libraryFunctionOf(e)?.visible) return !hasAnyEffect(e, 'lists nodes') && e.module !== ':erlang';
  const filters = e.kind === 'for' || /^Enum\.(?:filter|reject|split_with|group_by)$/.test(calledName(e));
  const nodes = filters ? visibleListOf(file, e) : undefined;
  // The bully algorithm contacts only higher-ranked nodes, which excludes no candidate.
  if (!nodes || dependenciesInFileOf(file, nodes).some((part) => isOrderComparisonWithSelf(file, part))) return false;
  const looksAtMore = (part: Expr): boolean =>
    part.kind === 'binary'
      ? /^(?:in|not in|=~)$/.test(part.operator) && !nodeListingCallBehind(file, part.right)
      : (part.kind === 'capture' || (part.kind === 'call' && !calledFunction(file, part))) &&
        !reachabilityCallPattern.test(calledName(part));
  return predicatesOf(e).some((test) => !isOrderComparison(test) && exprsRunBy(file, [test]).some(looksAtMore));
}

const reachabilityCallPattern = /^(?:Kernel\.node|Node\.(?:self|ping|connect|list)|:net_adm\.ping)$/;
const isOrderComparison = (e: Expr): boolean => e.kind === 'binary' && /^[<>]=?$/.test(e.operator);

/** The list that a comprehension or a function of `Enum` goes through, if it is made from the visible nodes. */
function visibleListOf(file: FileFacts, e: Expr): Expr | undefined {
  const [list] = e.kind === 'for' ? arrowValuesOf(e) : e.kind === 'call' && e.module === 'Enum' ? e.args : [];
  return list && nodeListingCallBehind(file, list) ? list : undefined;
}

function predicatesOf(e: Expr): readonly Expr[] {
  if (e.kind === 'for') return e.steps.filter(({ kind }) => kind !== 'arrow' && kind !== 'match');
  return e.kind === 'call' ? e.args.slice(1, 2).map((test) => onlyClauseOf(test)?.body ?? test) : [];
}

/** Returns the kind of condition for each place where the module is a conditional child of a supervisor. */
const childConditionsOf = (module: ModuleDef, { code }: ProjectFacts) =>
  code
    .filesNaming(module.name)
    .flatMap(({ path }) => code.gatherIn(path, conditionalChildrenIn))
    .flatMap(({ child, condition }) => (child === module.name ? condition : []));

function conditionalChildrenIn(file: FileFacts): readonly { readonly child: string; readonly condition: 'by role' | 'other' }[] {
  return file.exprs.flatMap((e) => {
    const parent = parentOf(file, e);
    const spec = parent?.kind === 'tuple' && parent.items[0] === e ? parent : e;
    const conditions = e.kind === 'alias' && parentOf(file, spec)?.kind === 'list' ? conditionsOf(file, e) : [];
    if (e.kind !== 'alias' || conditions.length === 0) return [];
    const tested = conditions.flatMap(([condition]) => dependenciesInFileOf(file, condition));
    const names = [...wordsOfExprs(...tested), ...tested.flatMap((part) => stringValue(part) ?? [])];
    return { child: e.name, condition: names.some((name) => hasWord(name, /^(?:roles?|node|service|mode)$/)) ? 'by role' : 'other' };
  });
}

/**
 * Returns where the project generates loopback node names, if it has no other way to form a cluster. Such a cluster has no fixed
 * membership.
 */
export function loopbackClusterOf(project: ProjectFacts | undefined): RelatedPlace | undefined {
  const joins = project?.code.gather([joinCallPattern], clusterJoinCallsIn) ?? [];
  const made = joins.every(({ name }) => name) ? joins.find(({ name }) => name?.includes('#{')) : undefined;
  // A sign of clustering whose label has no dot is a library or a deployment setting rather than a call, so the cluster may span machines.
  if (!made || project?.signs.some(({ what }) => !what.includes('.'))) return undefined;
  return { message: 'All nodes run on one machine, and their number is not fixed.', path: made.path, range: made.range };
}

const joinCallPattern = /\bNode\.(?:start|connect)\b|:net_kernel\.(?:start|connect_node)\b/;

const clusterJoinCallsIn = (file: FileFacts) =>
  file.exprs.flatMap((e) => {
    if ((e.kind !== 'call' && e.kind !== 'capture') || !joinCallPattern.test(`${e.module}.${e.name}`)) return [];
    const inputs = dependenciesOf(file, e.kind === 'call' ? e : (parentOf(file, e) ?? e));
    const texts = exprsRunBy(file, [...inputs]).map(({ range }) => textOf(file, range));
    return { path: file.path, range: e.range, name: texts.find((text) => /@(?:127\.0\.0\.1|localhost)"$/.test(text)) };
  });
