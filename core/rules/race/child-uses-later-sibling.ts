import {
  type CallSite,
  calleesOf,
  callSitesInFunction,
  libraryEntryOf,
  maxCallDepth,
  placeOf,
  stepAt,
} from '../../analysis/calls/call-graph';
import { callPathsTo, findOnSomeCallPath } from '../../analysis/solver/call-paths';
import { roleOf } from '../../analysis/sources/file-role';
import { lastPart } from '../../analysis/sources/project-sources';
import { lookUpDefinitionData, perModule } from '../../analysis/summaries/descriptions';
import { type Code, codeAround, onceInCode } from '../../analysis/summaries/project-code';
import type { Summary } from '../../analysis/summaries/summary';
import { bodiesOf, exprsRunBy } from '../../analysis/values/data-flow';
import { constantOf, optionsIn } from '../../analysis/values/evaluation/evaluate';
import { addToGroup, ancestorsOf, exprsAt, type FileFacts, functionClauseOf, groupBy, onceFor } from '../../elixir/facts';
import { calledName, type Expr, isAlias, tupleItems } from '../../elixir/ir';
import { type Attempt, noEdit, offering } from '../../lint/edits/attempt';
import { suggestFix } from '../../lint/edits/code';
import type { Finding, Rule } from '../../lint/rule';
import { type Child, childrenIn } from '../../project/children';
import { restartOptionOf, startedOnDemand } from '../../project/on-demand';
import { isAtStart } from '../../project/usage/startup';
import { contains, type Range } from '../../text/positions';
import { callsWhereis } from './analysis/endpoints';
import { namedTablesOf } from './analysis/stores';
import { isRestForOneList, listAround, moveItemsAfter, orderDecidesRestarts } from './edits/child-order';

export default {
  id: 'child-uses-later-sibling',
  summary: "A supervisor's child uses a sibling that is started after it.",
  category: 'availability',
  severity: 'info',
  hasSuggestions: true,
  readsSummaries: true,
  whyNoEdit: 'The edit reorders only children that are written out in one list.',
  triggers: { words: ['Supervisor'] },

  *check(file, context) {
    if (!context.project || roleOf(file.path) !== 'production') return;
    const code = codeAround(file, context.project);
    for (const children of childrenByClause(file)) {
      yield* registryOrderFindings(code, file, children);
      const owners = new Map<string, number>();
      for (const [at, { module }] of children.entries()) for (const name of [module, ...namedTablesOf(code, module)]) owners.set(name, at);
      for (const [at, { module, range }] of children.entries()) {
        const uses = usesAtStart(code, module);
        const found = uses.find(({ name }) => (owners.get(name) ?? at) > at && children[owners.get(name) ?? at]?.module !== module);
        const other = found && children[owners.get(found.name) ?? at];
        if (!found || !other) continue;
        const between = children.slice(at + 1, children.indexOf(other) + 1);
        const user = between.find((child) => usesAtStart(code, child.module).some(({ name }) => owners.get(name) === at));
        yield {
          range,
          ...offering(() =>
            user
              ? noEdit('This child uses the earlier one when it starts, so moving that one would cause the same race here.', {
                  range: user.range,
                })
              : startAfterSuggestions(file, range, other.range),
          ),
          // Group by the later child: starting it earlier resolves the findings of all children that use it.
          cause: String(other.range.start),
          message: `Startup order race: this child uses \`${lastPart(other.module)}\`, which starts later and may not be running yet. Move this child after it in the list.`,
          related: [{ message: 'The later child is used here.', ...placeOf(found.site) }],
        };
      }
    }
  },
} satisfies Rule;

/**
 * Reports children listed before a `Registry` that they register in. Children stop in reverse order, and a `Registry` is linked to its
 * registered processes.
 */
function* registryOrderFindings(code: Code, file: FileFacts, children: readonly Child[]): Iterable<Finding> {
  const nameOf = ({ module, range }: Child): string =>
    constantOf(file, optionsIn(file, tupleItems(exprsAt(file, range).at(-1))[1]).get('name')) ?? module;
  const earlier = new Map<Expr, Child[]>();
  for (const [at, registry] of children.entries()) {
    const list = exprsAt(file, registry.range)
      .flatMap((e) => [...ancestorsOf(file, e)])
      .filter(({ kind }) => kind === 'list')
      .at(-1);
    if (!list) continue;
    for (const child of registry.module === 'Registry' ? (earlier.get(list) ?? []) : []) {
      const started = startedOnDemand(code).filter(({ supervisor, restart }) => supervisor === nameOf(child) && restart !== 'temporary');
      const joined = [child, ...started].flatMap(({ module }) => lookUpDefinitionData(file, code, module, registriesJoinedIn) ?? []);
      const use = joined.find(({ name }) => name === nameOf(registry));
      if (!use) continue;
      yield {
        range: child.range,
        message: `Child order race: \`${lastPart(nameOf(registry))}\` starts later and stops earlier than the processes that register in it. Move this child after it in the list.`,
        related: [{ message: 'A process registers here.', path: use.path, range: use.range }],
        ...offering(() =>
          children[at - 1] === child
            ? startAfterSuggestions(file, child.range, registry.range)
            : noEdit('The move would pass this child, which may depend on the order.', { range: (children[at - 1] ?? registry).range }),
        ),
      };
    }
    addToGroup(earlier, list, registry);
  }
}

/** The registries in which a module's process registers each time that it is restarted. */
const registriesJoinedIn = (file: FileFacts) =>
  perModule(file, ({ functions, uses }) => {
    if (uses.some(({ options }) => restartOptionOf(options).restart === 'temporary')) return [];
    return exprsRunBy(file, functions.filter(({ name }) => name === 'init' || name === 'start_link').flatMap(bodiesOf)).flatMap((e) => {
      const [, via, key] = tupleItems(e, 3);
      const [name] = e.kind === 'call' && calledName(e) === 'Registry.register' ? e.args : isAlias(via, 'Registry') ? tupleItems(key) : [];
      return name ? { name: constantOf(file, name), path: file.path, range: e.range } : [];
    });
  });

function startAfterSuggestions(file: FileFacts, child: Range, other: Range): Attempt {
  const list = listAround(file, [child, other]);
  if (list && isRestForOneList(file, list.range)) return orderDecidesRestarts;
  const [from = -1, to = -1] = [child, other].map((range) => list?.items.findIndex((item) => contains(item.range, range)));
  return list && from >= 0 && from < to
    ? suggestFix('Start it after the child that it uses', moveItemsAfter(file, list, list.items.slice(from, from + 1), to))
    : [];
}

/** Returns the file's supervisor children, grouped by the function clause that lists them. */
function childrenByClause(file: FileFacts): readonly (readonly Child[])[] {
  return [
    ...groupBy(childrenIn(file), ({ range }) => {
      const e = exprsAt(file, range).at(-1);
      return e && functionClauseOf(file, e);
    }).values(),
  ];
}

/** A server or table that a process uses when it has just been started. */
interface StartupUse {
  readonly name: string;
  readonly site: CallSite;
}

const startupUsesCache = onceInCode<string, readonly StartupUse[]>();
const usesAtStart = (code: Code, module: string): readonly StartupUse[] =>
  startupUsesCache(code, module, () => computeUsesAtStart(code, module));

function computeUsesAtStart(code: Code, module: string): readonly StartupUse[] {
  const functions = code.functionsOf(module);
  const callbacks = functions.filter(({ callback = '' }) => /^GenServer\.(?:init\/1|handle_(?:continue|info)\/2)$/.test(callback));
  const messages = callbacks.length > 0 ? startupSelfMessages(code, module) : [];
  const isEarly = (site: CallSite): boolean =>
    site.function.name !== 'handle_info' || messages.includes(site.function.heads[stepAt(site).clause]?.[0] ?? '');
  // Code that catches exits, or looks the process up first, is prepared for its absence.
  const unprepared = (fn: Summary) => callSitesInFunction(fn).filter((site) => !stepAt(site).under.includes('catch'));
  const inside = onceFor((fn: Summary) => (callsWhereis(fn) ? [] : unprepared(fn)));
  const callees = (site: CallSite) => (libraryEntryOf(code, stepAt(site)) ? [] : calleesOf(code, stepAt(site)).flatMap((fn) => inside(fn)));
  const starts = callbacks.flatMap(unprepared).filter(isEarly);
  const ways = groupBy([...callPathsTo(starts, { callers: callees, limits: { hops: maxCallDepth } })], ({ path }) => path.at(-1));
  return [...ways.values()].flat().flatMap(({ site }) => {
    const [call, library] = [stepAt(site), libraryEntryOf(code, stepAt(site))];
    const name = library && call.args[library.store ?? 0]?.constant;
    const isUse = library?.does === 'calls a server' || (call.calls.startsWith(':ets.') && library?.does !== 'starts cache');
    return isUse && name !== undefined ? { name, site } : [];
  });
}

/** The time after a child's start, in milliseconds, during which its later siblings may not be running yet. */
const startupWindowMs = 5000;

/** The messages that a process sends itself when it starts, to arrive at once or soon. */
function startupSelfMessages(code: Code, module: string): readonly string[] {
  const sites = code.functionsOf(module).flatMap(callSitesInFunction);
  return sites.flatMap((site) => {
    const { calls, args } = stepAt(site);
    const isSoon = calls === 'Process.send_after' ? Number(args[2]?.constant) <= startupWindowMs : /^(?:Kernel|Process)\.send$/.test(calls);
    return (isSoon && findOnSomeCallPath(code, site, isAtStart)?.function.module === module && args[1]?.constant) || [];
  });
}
