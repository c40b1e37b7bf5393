import { roleOf } from '../../analysis/sources/file-role';
import { bindingOf } from '../../analysis/values/bindings';
import { calledFunction, exprsRunBy } from '../../analysis/values/data-flow';
import { textOf } from '../../analysis/values/evaluation/value';
import { originsOf } from '../../analysis/values/origins';
import { callsTo, collect, type FileFacts, type FunctionClause } from '../../elixir/facts';
import { descendants, type Expr, isAtom, valueOfPair } from '../../elixir/ir';
import { clusterRegistryModules } from '../../libraries/functions';
import { sameArgumentOrderSince } from '../../libraries/syn';
import { compareVersions, isKnownToBeAtLeast } from '../../libraries/versions';
import type { Finding, Rule } from '../../lint/rule';
import { isInProduction } from '../../project/environment';
import { type ProjectFacts, versionOf } from '../../project/project';
import { nameOfStart, traceClusterName } from '../../project/usage/cluster-names';
import { mayStopProcess } from './analysis/resolvers';
import { conflictResolvers, exprsDecidingResult, possibleResultsOf, raisesWhenGone, stopsOnEveryNode } from './analysis/syn';
import { tieBreakSuggestions } from './edits/syn';

export default {
  id: 'syn-wall-clock-conflict',
  summary: '`:syn` resolves name conflicts by wall-clock time, or with a custom resolver that does not settle the conflict.',
  category: 'partition-tolerance',
  severity: 'info',
  hasSuggestions: true,
  reportsAtOrigin: true,
  whyNoEdit: 'Only you know which process should survive a conflict, and how the other one must stop.',
  triggers: { words: ['syn', 'resolve_registry_conflict'] },

  *check(file, context) {
    const { project } = context;
    const swapsArguments = !isKnownToBeAtLeast(project?.dependencies.get('syn'), sameArgumentOrderSince);
    for (const { clauses } of conflictResolvers(file))
      for (const clause of clauses) yield* checkResolverClause(file, clause, swapsArguments);
    const version = versionOf(project, 'syn');
    if (!project || (version !== undefined && compareVersions(version, '3') < 0)) return;
    const place = firstSynRegistration(file);
    const isFirst = place && !project.code.gather([/:syn\b/], pathIfRegistering).some((path) => path < file.path);
    if (!place || !isFirst) return;
    yield {
      range: place.kind === 'call' ? place.callee : place.range,
      about: 'the project',
      silencedBy: installedResolver(project),
      message:
        'Name conflicts resolved by wall clock: `:syn` keeps the later registration, so clock skew can pick the survivor. Define `resolve_registry_conflict/4`.',
    };
  },
} satisfies Rule;

/**
 * Returns the location of the project's custom conflict resolver. `:syn` calls only the one in its event handler module; if that module is
 * unknown, or a scope has its own, any resolver counts.
 */
function installedResolver({ code, config }: ProjectFacts): Finding['silencedBy'] {
  const settings = config.filter((entry) => entry.app === 'syn' && isInProduction(entry));
  const handlers = settings.filter(({ keys }) => keys[0] === 'event_handler').map(({ evaluated }) => textOf(evaluated));
  const isSetInCode = code.filesWith([handlerInCode]).some(({ path }) => roleOf(path) === 'production');
  const isSetForScope = settings.some(
    ({ keys, value }) => keys[0] === 'scopes' && [...descendants(value)].some((e) => isAtom(e, 'event_handler')),
  );
  const isKnown = settings.length > 0 && !isSetInCode && !isSetForScope && !handlers.includes(undefined);
  const files = code.filesWith(['resolve_registry_conflict']).filter(({ path }) => roleOf(path) !== 'test');
  const functions = isKnown ? handlers.flatMap((name = '') => code.functionsOf(name)) : files.flatMap((each) => each.functions);
  const fn = functions.find(({ name, arity }) => name === 'resolve_registry_conflict' && arity === 4);
  return fn && { message: 'This resolver replaces the default one.', path: fn.path, range: fn.places.name };
}

/** Matches code that sets the event handler of all scopes, or has one in a map, as a scope's options do. */
const handlerInCode = /set_event_handler|:syn,\s*:event_handler|%\{[^{}]{0,200}\bevent_handler\b/;

const pathIfRegistering = (file: FileFacts) => (firstSynRegistration(file) ? [file.path] : []);

/** Returns the file's first `:syn.register` call, or else the first `:syn` name that is given to a process at its start. */
function firstSynRegistration(file: FileFacts): Expr | undefined {
  const [call] = callsTo(file, [':syn.register']);
  if (call || !file.text.includes(':syn')) return call;
  const names = collect(file.exprs, (e) => {
    const option = valueOfPair(e, 'name');
    return (e.kind === 'call' ? nameOfStart(file, e) : option?.kind === 'tuple' && traceClusterName(file, option)) || [];
  });
  return names.find(({ registry }) => registry === ':syn')?.at;
}

function* checkResolverClause(file: FileFacts, clause: FunctionClause, swapsArguments: boolean): Iterable<Finding> {
  const severity = 'warning' as const;
  const answers = [...possibleResultsOf(file, clause)];
  const deciding = [...exprsDecidingResult(file, clause)];
  const own = deciding.find(differsPerNode);
  const view = own ? undefined : deciding.find(readsLocalState);
  const time = own || view || !swapsArguments ? undefined : soleTimestampComparison(file, clause, deciding);
  if (own)
    yield {
      range: own.range,
      severity,
      message:
        'Nondeterministic `:syn` resolver: this value differs between the two nodes, so each keeps a different process. Compare values that are the same on both.',
    };
  if (view)
    yield {
      range: view.kind === 'call' ? view.callee : view.range,
      severity,
      message:
        '`:syn` resolver depends on node-local state: the two nodes can keep different processes. Decide from the arguments and `node(pid)` only.',
    };
  if (time)
    yield {
      range: time.range,
      severity: 'info',
      message:
        'No tie-breaker in `:syn` resolver: with equal timestamps, the two nodes keep different processes. Break ties by `node(pid)`.',
      suggestions: () => tieBreakSuggestions(file, clause, time),
    };
  const [only] = answers;
  if (swapsArguments && answers.length === 1 && only?.kind === 'variable' && bindingOf(file, only)?.source.from === 'parameter') {
    yield {
      range: only.range,
      severity,
      message:
        '`:syn` resolver depends on argument order, which is swapped on the other node: each keeps a different process. Compare metadata or `node(pid)`.',
    };
  }
  for (const answer of answers) {
    if (answer.kind !== 'atom') continue;
    yield {
      range: answer.range,
      severity,
      message: '`:syn` resolver returns neither pid: the name is unregistered and both processes keep running. Return one of the two pids.',
    };
  }
  if (!exprsRunBy(file, [clause.clause]).some((e) => e.kind === 'call' && mayStopProcess(e))) {
    yield {
      range: clause.nameRange,
      severity,
      message:
        '`:syn` resolver never stops the losing process: `:syn` leaves that to a custom resolver, so both keep running. Stop the loser here.',
    };
  }
  const endings = stopsOnEveryNode(file, clause);
  const raising = endings.find(({ call, contained }) => raisesWhenGone(call) && !contained);
  // A duplicate exit signal is harmless, so report it only if the nodes agree on the winner. Otherwise there is a worse finding.
  const agree = !own && !view && answers.length !== 1;
  const ending = raising ?? (agree ? endings[0] : undefined);
  if (!ending) return;
  yield {
    range: ending.call.callee,
    severity: raising ? severity : 'info',
    message: raising
      ? '`:syn` resolver stops the loser on both nodes: the second stop raises, and `:syn` unregisters the name there. Check `node(pid) == node()` first.'
      : '`:syn` resolver runs on both nodes, so the losing process is stopped twice. Check `node(pid) == node()` first, so that only its own node stops it.',
  };
}

/** Whether the value differs between nodes: `node()`, `self()` or a random value. */
function differsPerNode(e: Expr): boolean {
  if (e.kind !== 'call') return false;
  return (/^(?:node|self)$/.test(e.name) && e.args.length === 0) || e.module === ':rand' || e.name === 'random';
}

/** Whether the call reads node-local state, or this node's view of the cluster. */
function readsLocalState(e: Expr): boolean {
  if (e.kind !== 'call') return false;
  return (
    [...clusterRegistryModules, ':ets', ':pg', 'Registry', 'Process'].includes(e.module ?? '') ||
    /^(?:Node\.list|:erlang\.nodes)$/.test(`${e.module}.${e.name}`)
  );
}

/** Returns the comparison of the two timestamps if it alone decides the result, with no tie-break. */
function soleTimestampComparison(file: FileFacts, clause: FunctionClause, deciding: readonly Expr[]): Expr | undefined {
  const isTimeOf = (e: Expr, index: number): boolean =>
    originsOf(file, e).some(
      (o) => o.kind === 'parameter' && o.clause === clause && o.index === index && o.path[0]?.step === 'tuple' && o.path[0].index === 2,
    );
  const comparisons = deciding.filter((e) => e.kind === 'binary' && /^[<>]=?$/.test(e.operator));
  const others = deciding.some(
    (e) => (e.kind === 'binary' && /^[=!]==?$/.test(e.operator)) || (e.kind === 'call' && !calledFunction(file, e)) || e.kind === 'apply',
  );
  const [only] = comparisons;
  if (comparisons.length !== 1 || others || only?.kind !== 'binary') return undefined;
  const [left, right] = [only.left, only.right];
  const isOfBoth = (isTimeOf(left, 2) && isTimeOf(right, 3)) || (isTimeOf(left, 3) && isTimeOf(right, 2));
  return isOfBoth ? only : undefined;
}
