/** Finds the plugs and LiveView hooks that a request passes on its way to a module. This parses other files, so only edits use it. */

import {
  ancestorsOf,
  callsIn,
  type FileFacts,
  type FunctionDef,
  findFunction,
  findModule,
  functionClauseOf,
  type ModuleDef,
  textOf,
} from '../../elixir/facts';
import { type Call, type Expr, isAtom, keywordValue, labelOf, tupleItems } from '../../elixir/ir';
import { routeMacros, statelessPlugs } from '../../libraries/web-servers';
import type { Range } from '../../text/positions';
import { lastPart } from '../sources/project-sources';
import type { Code } from '../summaries/project-code';
import { clausesOf, definitionOf } from '../values/data-flow';
import { moduleWithFile } from './callees';
import type { ExprInFile } from './references';

/** A plug or a hook, with the place of its definition. If that is not in the project, it has no clauses, and the place where it is used. */
export interface Gate {
  readonly name: string;
  readonly file: FileFacts;
  readonly range: Range;
  readonly clauses?: readonly ExprInFile[];
}

const gateDefinedBy = (file: FileFacts, def: FunctionDef): Gate => ({
  name: `${lastPart(def.module.name)}.${def.name}`,
  file,
  range: def.nameRange,
  clauses: clausesOf(def).map((clause) => [clause, file]),
});

interface ModuleInFile {
  readonly module: ModuleDef;
  readonly file: FileFacts;
}

/** A plug or a hook as it is declared: by a function's name, or by a module. */
interface Declared {
  readonly isHook: boolean;
  readonly named: Expr;
}

/** The gates that `start` declares, and those of each route, router and endpoint that leads to it. If some routes lead to one of `actions`, those to its other actions are left out. */
export function gatesBefore(code: Code, start: ModuleInFile, actions: readonly string[]): readonly Gate[] {
  const gates: Gate[] = [];
  const [way, routes] = [new Map([[start.module, start]]), new Set<Call>()];
  for (const each of way.values()) {
    if (getsGatesFromMacro(code, each.module) || isRoutedInMacro(code, each.module))
      return [...gates, { name: lastPart(each.module.name), file: each.file, range: each.module.nameRange }];
    // A controller, router or endpoint may override `call/2`, which runs before its plugs.
    const override = findFunction(each.module, 'call', 2);
    if (override) gates.push(gateDefinedBy(each.file, override));
    const own = macrosOf(each).filter((call) => !routes.has(call) && !isForSomeRoutes(each.file, call));
    gates.push(...own.flatMap((call) => declaredBy(each.file, call)).flatMap((declared) => gatesOf(code, each, declared)));
    const all = routesTo(code, each.module.name);
    const isRouted = each === start && all.some(([route]) => actions.includes(actionOf(route) ?? ''));
    for (const [route, router] of all) {
      routes.add(route);
      const action = isRouted ? actionOf(route) : undefined;
      if (action !== undefined && !actions.includes(action)) continue;
      gates.push(...declaredAround(router, route).flatMap((declared) => gatesOf(code, router, declared)));
      way.set(router.module, router);
    }
  }
  return gates;
}

/** The function that a controller's route calls. The action of a `live` route is only an assign. */
function actionOf({ name, args: [, , action] }: Call): string | undefined {
  return name !== 'live' && routeMacros.includes(name) && action?.kind === 'atom' ? action.value : undefined;
}

const macrosOf = ({ file, module }: ModuleInFile): readonly Call[] => callsIn(file, module).filter((call) => !functionClauseOf(file, call));

const blocksAround = (file: FileFacts, e: Expr): readonly Call[] => [...ancestorsOf(file, e)].filter((above) => above.kind === 'call');

const isPipeline = ({ name }: Call): boolean => name === 'pipeline';

const isForSomeRoutes = (file: FileFacts, call: Call): boolean => call.name === 'live_session' || blocksAround(file, call).some(isPipeline);

function itemsOf(file: FileFacts, e: Expr | undefined): readonly Expr[] {
  const value = e && definitionOf(file, e.kind === 'binary' && e.operator === 'when' ? e.left : e);
  return value?.kind === 'list' ? value.items : value ? [value] : [];
}

function declaredBy(file: FileFacts, { name, args }: Call): readonly Declared[] {
  const given = name === 'live_session' ? keywordValue(args[1], 'on_mount') : /^(?:plug|on_mount)$/.test(name) ? args[0] : undefined;
  return itemsOf(file, given).map((item) => ({ isHook: name !== 'plug', named: tupleItems(item)[0] ?? item }));
}

/** The routes, forwards and plugs that name the module. A route may leave out the prefix that its `scope` gives. */
function routesTo(code: Code, name: string): readonly (readonly [route: Call, router: ModuleInFile])[] {
  const paths = new Set(['Router', 'plug'].flatMap((word) => code.filesWith([lastPart(name), word]).map(({ path }) => path)));
  const namesIt = (e: Expr | undefined): boolean => e?.kind === 'alias' && `.${name}`.endsWith(`.${e.name}`);
  const isRoute = ({ args }: Call): boolean => [...args, keywordValue(args.at(-1), 'to')].some(namesIt);
  const files = [...paths].flatMap((path) => code.factsAt(path) ?? []);
  const routers = files.flatMap((file) => file.modules.map((module) => ({ file, module })));
  return routers.flatMap((router) => macrosOf(router).flatMap((route) => (isRoute(route) ? [[route, router] as const] : [])));
}

/** What the `live_session` around a route declares, and the pipelines that the route goes through. A plug may follow any pipeline. */
function declaredAround(router: ModuleInFile, route: Call): readonly Declared[] {
  const { file } = router;
  const [macros, around] = [macrosOf(router), blocksAround(file, route)];
  const piped = macros
    .filter((call) => call.name === 'pipe_through' && blocksAround(file, call).every((block) => around.includes(block)))
    .flatMap(({ args }) => itemsOf(file, args[0]));
  const isNamed = ({ args }: Call, name: Expr): boolean => name.kind === 'atom' && isAtom(args[0], name.value);
  const pipelines = macros.filter(isPipeline);
  const passed = pipelines.filter((pipeline) => route.name === 'plug' || piped.some((name) => isNamed(pipeline, name)));
  const plugs = macros.filter((call) => call !== route && blocksAround(file, call).some((block) => passed.includes(block)));
  // `pipe_through` also takes the name of a function plug.
  const functions = piped.filter((name) => !pipelines.some((pipeline) => isNamed(pipeline, name)));
  const sessions = route.name === 'live' ? around : [];
  return [...[...sessions, ...plugs].flatMap((call) => declaredBy(file, call)), ...functions.map((named) => ({ isHook: false, named }))];
}

function gatesOf(code: Code, { file, module }: ModuleInFile, { isHook, named }: Declared): readonly Gate[] {
  const name = labelOf(named);
  const [called, arity] = named.kind === 'atom' ? [name, 2] : isHook ? ['on_mount', 4] : ['call', 2];
  const homes = named.kind === 'atom' ? [module.name, ...module.imports.map((from) => from.module)] : [name];
  for (const home of homes.flatMap((each) => moduleWithFile(code, file, each) ?? [])) {
    const def = findFunction(home.module, called, arity);
    if (def) return [gateDefinedBy(home.file, def)];
  }
  return statelessPlugs.test(name) ? [] : [{ name, file, range: named.range }];
}

/** Whether quoted code has a route to the module. The pipelines of that route are not known. */
function isRoutedInMacro(code: Code, { name }: ModuleDef): boolean {
  const route = new RegExp(String.raw`\b(?:${routeMacros.join('|')}|resources|forward)\b.*\b${lastPart(name)}\b`);
  const files = code.filesWith([lastPart(name), 'quote']).flatMap(({ path }) => code.factsAt(path) ?? []);
  return files.some((file) => file.exprs.some((e) => e.kind === 'quote' && route.test(textOf(file, e.range))));
}

/** Whether a `use` of the project adds a plug or a hook. Quoted code is not analysed. */
const getsGatesFromMacro = (code: Code, module: ModuleDef): boolean =>
  module.uses.some((use) =>
    code.filesWith([lastPart(use.module), '__using__']).some(({ path }) => {
      const home = code.factsAt(path);
      const macros = (home && findModule(home, use.module))?.functions.filter(
        ({ name }) => name === '__using__' || isAtom(use.options, name),
      );
      return (
        home && macros?.some(({ clauses }) => clauses.some(({ clause }) => /^[ \t]*(?:plug|on_mount)\b/m.test(textOf(home, clause.range))))
      );
    }),
  );
