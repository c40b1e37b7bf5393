import { entrySetBy } from '../../analysis/calls/value-composition';
import { defineFlow } from '../../analysis/solver/flow';
import { alreadyStartedResult, outcomesAcrossFiles } from '../../analysis/solver/outcomes';
import { lookUpDefinitionData } from '../../analysis/summaries/descriptions';
import { codeAround } from '../../analysis/summaries/project-code';
import { testOutcomesAt } from '../../analysis/values/control-dependence';
import { definitionOf } from '../../analysis/values/data-flow';
import { optionsIn } from '../../analysis/values/evaluation/evaluate';
import { everything } from '../../analysis/values/flow/parts';
import { comesOnlyFrom } from '../../analysis/values/origins';
import { collect, type FileFacts, firstFound, functionClauseOf, moduleOf } from '../../elixir/facts';
import { calledName, type Expr, isAtom, labelOf, tupleItems } from '../../elixir/ir';
import { clusterRegistryModules, hasAnyEffect, leavesConflictsToCaller, moduleSearchWords } from '../../libraries/functions';
import { noEdit, offering } from '../../lint/edits/attempt';
import type { Context, Finding, RelatedPlace, Rule } from '../../lint/rule';
import { type StartCondition, startConditionOf } from '../../project/child-conditions';
import { hasUnreachableNode, runsMultipleInstances, runsSingleInstance } from '../../project/evidence';
import { isOnlyNodeOfItsName } from '../../project/node-names';
import { parseChildSpec, restartModeOf, type StartedChild, startedOnDemand } from '../../project/on-demand';
import { exclusionOf } from '../../project/production';
import type { ChildPlace, ProjectFacts } from '../../project/project';
import type { NameTakenResult } from '../../project/usage/already-started';
import {
  clusterNameSharingOf,
  isNodeSpecificName,
  type NamedStart,
  namedStartsIn,
  nameOfStart,
  placeOfClusterName,
  traceClusterName,
} from '../../project/usage/cluster-names';
import { type BootPath, bootPathOf } from './analysis/boot-path';
import { missedLookupsIn } from './analysis/missed-lookups';
import {
  childrenWithSharedArgumentIn,
  conflictHandlingByModule,
  findRestartedOnDemandChild,
  isNeverPassed,
  simpleOneForOneSpecsIn,
  staticChildren,
} from './analysis/supervised-starts';
import { standbySuggestions, standbySuggestionsForChild } from './edits/standby';

export default {
  id: 'global-name-already-started',
  summary: 'A supervisor starts a process with a cluster-wide name and fails when another node already has that name.',
  category: 'availability',
  designKind: 'leader',
  severity: 'warning',
  onlyInCluster: true,
  hasSuggestions: true,
  whyNoEdit: 'The edit covers only a `start_link` whose result it can match on without changing other code.',
  triggers: {
    words: [...moduleSearchWords(clusterRegistryModules), 'via', 'via_tuple', 'via_name', 'global_name', 'cluster_name', 'start_child'],
    pattern: /\bstart(?:_link|_monitor|_child|\()|child_spec|Supervisor/,
  },

  *check(file, context) {
    for (const start of namedStartsIn(file, context.project)) {
      const finding = start.taken && start.taken.kind !== 'ignore' ? findingForStart(file, start, start.taken, context) : undefined;
      if (finding) yield { ...finding, ...(start.name.isConditional && { severity: 'info' }) };
    }
    yield* checkStartsCrashingOnTakenName(file, context);
    if (context.project) yield* checkChildSpecsWithClusterName(file, context.project);
  },
} satisfies Rule;

function findingForStart(file: FileFacts, start: NamedStart, taken: NameTakenResult, { project }: Context): Finding | undefined {
  const module = start.clause.def.module.name;
  // Code that returns the existing pid expects the name to be shared, however the name is built.
  const shared =
    clusterNameSharingOf(file, start.name) ?? (taken.kind === 'foreign' && !isNodeSpecificName(file, start.name) ? 'given' : undefined);
  if (shared === undefined) return undefined;
  const children = project ? staticChildren(project, module) : [];
  const listed =
    shared === 'same'
      ? children
      : children.filter(({ path, range }) => project?.code.gatherIn(path, childrenWithSharedArgumentIn).includes(range.start));
  const everywhere = listed.find((place) => project && bootPathOf(project, place) !== 'later') ?? listed[0];
  const related: RelatedPlace[] = [
    {
      message: 'This name is unique in the cluster.',
      range: (start.name.made ?? start.name.at).range,
      ...(start.name.made && { path: start.name.made.path }),
    },
  ];
  const standby = offering(() => standbySuggestions(file, start.clause.def.module, start.call, taken.at, project));
  const { condition, boot, startedLater } = project && everywhere ? startOfChild(project, everywhere) : {};
  let silencedBy = silencingReasonOf(file, start, project) ?? startedLater;
  if (everywhere) related.push({ message: startSiteMessage(condition, boot), range: everywhere.range, path: everywhere.path });
  else {
    if (leavesConflictsToCaller(start.name.registry)) return undefined;
    const started = findRestartedOnDemandChild(file, module, start.name.registry, shared, project);
    if (started) {
      related.push({ message: 'A supervisor starts it here.', range: started.range, path: started.path });
      return {
        range: taken.at === start.call ? start.call.callee : taken.at.range,
        ...describeOnDemandConflict(taken, started, start.name.registry),
        designKind: 'entity',
        related,
        silencedBy,
      };
    }
    // The module runs only under a singleton wrapper, or in tests.
    if (children.length === 0 && project?.children.has(module)) return undefined;
    // If the project never calls `start_link`, assume that a supervisor does, perhaps in a project that uses this package.
    if (taken.kind === 'foreign') {
      const isSupervised = !project?.code.mayCall(`${module}.start_link`);
      return {
        range: taken.at.range,
        severity: isSupervised ? 'warning' : 'info',
        message: remotePidMessage,
        related,
        whyNoEdit: leftToCallers,
      };
    }
    if (shared !== 'same') return undefined;
    const code = codeAround(file, project);
    const starts = startedOnDemand(code).filter((child) => child.module === module);
    const fates = [start.call, ...starts].flatMap((call) => outcomesAcrossFiles(code, file, call, alreadyStartedResult));
    const handler = fates.find(({ kind }) => kind === 'named');
    if (handler) silencedBy = { ...handler, message: 'This clause takes `:already_started` from this start.' };
  }
  const isPlain = taken.kind === 'error' && (everywhere !== undefined || restartModeOf(start.clause.def.module) !== 'temporary');
  // Code that mentions the module without listing it as a child may start it on one node only.
  const isStartedUnseen = !everywhere && project?.code.isNamedElsewhere(module);
  const severity = severityOf(isPlain && !isStartedUnseen ? start.name.registry : undefined, everywhere !== undefined, project, condition);
  if (taken.kind === 'foreign') return { range: taken.at.range, severity, message: remotePidMessage, related, ...standby, silencedBy };
  return {
    range: taken.at === start.call ? start.call.callee : taken.at.range,
    severity,
    message:
      'Global name conflict: on a second node, `{:already_started, pid}` fails the supervisor. If `init/1` is safe to run again, start a standby that monitors `pid`.',
    related,
    ...standby,
    silencedBy,
    strict: condition === 'role',
  };
}

interface ChildStart {
  readonly condition: StartCondition | undefined;
  readonly boot: BootPath;
  /** Set if the child's supervisor is outside the tree that every node starts. */
  readonly startedLater: RelatedPlace | undefined;
}

function startOfChild(project: ProjectFacts, place: ChildPlace): ChildStart {
  const boot = bootPathOf(project, place);
  const own = startConditionOf(project, place);
  const message = 'The application does not start this supervisor at boot, so it may run on one node only.';
  return {
    condition: boot === 'conditional' && own !== 'role' ? 'node' : own,
    boot,
    startedLater: boot === 'later' ? { message, path: place.path, range: place.range } : undefined,
  };
}

function silencingReasonOf(file: FileFacts, { clause, name }: NamedStart, project: ProjectFacts | undefined): RelatedPlace | undefined {
  if (!project) return undefined;
  const children = staticChildren(project, clause.def.module.name);
  if (children[0] && children.every(({ path, range }) => project.code.gatherIn(path, simpleOneForOneSpecsIn).includes(range.start)))
    return { ...children[0], message: 'A `:simple_one_for_one` supervisor starts no child at boot.' };
  const option = name.isConditional && children[0] && !project.package ? optionRequiredFor(file, name.at) : undefined;
  if (option && isNeverPassed(labelOf(option), clause.def.module, project) && !isSetAnywhere(labelOf(option), project))
    return { message: 'No child spec passes this option.', range: option.range };
  const unused = name.isConditional && exclusionOf(project.code, project, name.made ?? { path: file.path, range: name.at.range });
  return unused ? { ...unused, message: 'Production does not take the branch with the cluster-wide name.' } : undefined;
}

/** Returns the key of an option of `start_link` that must be set for `e` to run, as in `if opts[:shared], do: e`. */
function optionRequiredFor(file: FileFacts, e: Expr): Expr | undefined {
  return firstFound(functionClauseOf(file, e)?.def.name === 'start_link' ? testOutcomesAt(file, e) : [], ([test, holds]) => {
    const read = definitionOf(file, test);
    const isGet = read.kind === 'call' && calledName(read) === 'Keyword.get';
    const [options, key, fallback] = read.kind === 'access' ? [read.subject, read.key] : isGet ? read.args : [];
    const isRequired = holds && key?.kind === 'atom' && (!fallback || isAtom(fallback, 'false'));
    return isRequired && options && comesOnlyFrom(file, options, 'parameter') ? key : undefined;
  });
}

const keysSetIn = (file: FileFacts): readonly string[] =>
  collect(file.exprs, (e) => [...tupleItems(e, 2), ...entrySetBy(e)].slice(0, 1).map(labelOf));

/** A setting may hold a child spec that no list of children shows. */
const isSetAnywhere = (key: string, { code }: ProjectFacts): boolean => code.gather([key], keysSetIn).includes(key);

const processNameInputFlow = defineFlow('inputs of a process name', { crosses: ['result', 'caller', 'argument'] });

/**
 * Reports starts outside `start_link` whose caller crashes if the name is taken. Starts after a lookup are left to
 * `registry-check-then-act`.
 */
function* checkStartsCrashingOnTakenName(file: FileFacts, { project }: Context): Iterable<Finding> {
  const code = codeAround(file, project);
  for (const call of [...file.calls.values()].flat()) {
    if (!/^start/.test(call.name) || (functionClauseOf(file, call)?.def.name ?? 'start_link') === 'start_link') continue;
    const spec = hasAnyEffect(call, 'starts child') ? call.args[1] : undefined;
    const child = spec && parseChildSpec(file, definitionOf(file, spec))?.module;
    const isRefused =
      child &&
      placeOfClusterName(file, code, child)?.shared &&
      lookUpDefinitionData(file, code, child, conflictHandlingByModule)?.failsIfTaken;
    const name = isRefused ? spec : nameOfStart(file, call, project)?.term;
    const fates = name ? outcomesAcrossFiles(code, file, call, alreadyStartedResult) : [];
    const crash = fates.find(({ kind }) => kind === 'unmatched');
    if (!name || !crash || missedLookupsIn(file, code).some(({ calls }) => calls.has(call))) continue;
    const isComputed = processNameInputFlow.into(file, name, code, [everything]).ends.has('call');
    yield {
      range: call.callee,
      severity: 'info',
      message: 'Global name conflict: if any node runs this process, no clause matches `{:error, {:already_started, pid}}`. Use that pid.',
      whyNoEdit: leftToCallers,
      related: [{ message: 'The caller crashes on this result.', path: crash.path, range: crash.range }],
      silencedBy: isComputed ? { message: 'The name may be generated for each start.', range: name.range } : undefined,
    };
  }
}

/**
 * Returns `warning` for a supervised child in a multi-node deployment, and for a `:global` name unless there is only one node. Otherwise
 * `info`: other registries may not span nodes, and a start that depends on the node or its role may happen only once.
 */
function severityOf(
  registry: string | undefined,
  isChild: boolean,
  project: ProjectFacts | undefined,
  condition: StartCondition | undefined,
): 'warning' | 'info' {
  if (condition === 'node' || condition === 'role') return 'info';
  if (isChild && project && runsMultipleInstances(project)) return 'warning';
  return registry === ':global' && !(project && (runsSingleInstance(project) || isOnlyNodeOfItsName(project))) ? 'warning' : 'info';
}

function startSiteMessage(condition: StartCondition | undefined, boot: BootPath | undefined): string {
  if (condition === 'node' || condition === 'role') return 'It is started here, under a condition that may hold on one node only.';
  if (condition) return 'It is started here, under a condition that is the same on all nodes.';
  return boot === 'boot' ? 'Every node starts it here.' : 'A supervisor starts it here.';
}

const leftToCallers = () =>
  noEdit("The right change depends on what the callers do with the start's result, and on whether they can use another node's process.");

const remotePidMessage =
  'Remote pid returned to a local supervisor: when this node shuts down, it stops the process on the other node. Do not return the existing pid as the child.';

/** Describes what happens to an on-demand supervisor when two nodes have started the same process. */
function describeOnDemandConflict(
  { kind }: Pick<NameTakenResult, 'kind'>,
  { isTakenOver }: StartedChild,
  registry: string,
): Pick<Finding, 'message' | 'severity' | 'whyNoEdit'> {
  const common = { severity: 'info', whyNoEdit: leftToCallers } as const;
  if (kind === 'foreign') return { ...common, message: remotePidMessage };
  const loser = `Restart loop after a name conflict: \`${registry}\` stops the duplicate, its restarts fail, and the supervisor exits.`;
  return { ...common, message: `${loser} ${isTakenOver ? 'Return `:ignore` if the name is taken.' : 'Use `restart: :temporary`.'}` };
}

/** Reports child specs that pass a cluster-wide name: `{MyApp.Counter, name: {:global, :counter}}`. */
function* checkChildSpecsWithClusterName(file: FileFacts, project: ProjectFacts): Iterable<Finding> {
  for (const e of file.exprs) {
    if (e.kind !== 'tuple' || e.items.length !== 2) continue;
    const [module, options] = e.items;
    if (module?.kind !== 'alias' || options?.kind !== 'list') continue;
    const value = optionsIn(file, options).get('name');
    const name = value && traceClusterName(file, value, project);
    const shared = name && clusterNameSharingOf(file, name);
    if (!shared || !lookUpDefinitionData(file, project.code, module.name, conflictHandlingByModule)?.passesName) continue;
    const child = staticChildren(project, module.name).find((p) => p.path === file.path && p.range.start === e.range.start);
    const started = child ? undefined : findRestartedOnDemandChild(file, module.name, name.registry, shared, project);
    if (started?.path === file.path && started.argument?.start === options.range.start && !leavesConflictsToCaller(name.registry)) {
      yield { range: value.range, ...describeOnDemandConflict({ kind: 'error' }, started, name.registry), designKind: 'entity' };
    }
    if (!child || shared !== 'same') continue;
    const { condition, startedLater } = startOfChild(project, child);
    yield {
      range: value.range,
      silencedBy: startedLater,
      // If no second node can join, merge the findings for all children into one.
      ...((runsSingleInstance(project) || hasUnreachableNode(project)) && { cause: `children of ${moduleOf(file, e)?.name}` }),
      severity: name.isConditional ? 'info' : severityOf(name.registry, true, project, condition),
      ...offering(() => standbySuggestionsForChild(file, module.name, project)),
      message:
        'Global name conflict: on a second node this child fails with `:already_started`, and so does its supervisor. If `init/1` is safe to rerun, add a standby.',
    };
  }
}
