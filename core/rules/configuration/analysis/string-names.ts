/** Where a value that should name nodes is made of strings. */

import { gatherNamed } from '../../../analysis/summaries/descriptions';
import { bindingOf } from '../../../analysis/values/bindings';
import { branchEndsOf, calledFunction, capturesOf, definitionOf, definitionsOf, localCallsOf } from '../../../analysis/values/data-flow';
import { evaluate } from '../../../analysis/values/evaluation/evaluate';
import {
  exprsIn,
  type FileFacts,
  type FunctionClause,
  fullNameOf,
  functionClauseOf,
  functionsIn,
  onceFor,
  parentOf,
} from '../../../elixir/facts';
import { calledName, type Expr, isAtom, isEmptyList, isEnumeration } from '../../../elixir/ir';
import { step } from '../../../elixir/step-budget';
import { configIn, settingOf } from '../../../project/config';
import type { ProjectFacts } from '../../../project/project';
import type { Place } from '../../../text/positions';

/** One name, or a list of them. */
export type Shape = 'one' | 'list';

export interface Strings {
  /** Where the first one is made. */
  readonly source: Place | undefined;
  /** It may also hold something else, such as atoms. */
  readonly isMixed: boolean;
}

const makesString =
  /^(?:System\.(?:get_env|fetch_env!)|String\.(?:trim\w*|replace\w*|downcase|to_charlist)|(?:Kernel|Atom|List)\.to_(?:string|charlist)|Enum\.join|File\.read!)$/;
const keepsItems = /^(?:Enum|Stream)\.(?:filter|reject|uniq|sort|shuffle|reverse|take|drop|to_list)$|^List\.delete$/;
const takesItem = /^(?:Kernel\.hd|List\.(?:first|last)|Enum\.(?:at|random|find))$/;

type Sought = readonly [Expr, Shape];

export function stringsIn(file: FileFacts, start: Expr, shape: Shape, project?: ProjectFacts): Strings {
  const [work, seen]: [Sought[], Set<string>] = [[[start, shape]], new Set()];
  let [source, isMixed]: [Place | undefined, boolean] = [undefined, false];
  for (const [e, as] of work) {
    step();
    if (seen.has(`${e.id} ${as}`) || isEmptyList(e) || isAtom(e, 'nil')) continue;
    seen.add(`${e.id} ${as}`);
    if (isMade(e, as)) {
      source ??= { path: file.path, range: e.range };
      continue;
    }
    const configured = project && (configuredAs(file, e, as, project) ?? returnedAs(file, e, as, project));
    const next = configured ? [] : sourcesOf(file, e, as);
    source ??= configured?.source;
    isMixed ||= configured ? configured.isMixed : next.length === 0;
    work.push(...next);
  }
  return { source, isMixed };
}

function isMade(e: Expr, as: Shape): boolean {
  if (as === 'list') return e.kind === 'sigil' ? /^[wW]$/.test(e.name) && !e.modifiers.includes('a') : calledName(e) === 'String.split';
  if (e.kind === 'sigil') return /^[sScC]$/.test(e.name);
  return e.kind === 'string' || e.kind === 'charlist' || (e.kind === 'binary' && e.operator === '<>') || makesString.test(calledName(e));
}

function sourcesOf(file: FileFacts, e: Expr, as: Shape): readonly Sought[] {
  const alike = (all: readonly Expr[]): readonly Sought[] => all.map((each) => [each, as]);
  const name = calledName(e);
  if (e.kind === 'list') return as === 'list' ? [...e.items.map((item): Sought => [item, 'one']), ...alike(e.tail ? [e.tail] : [])] : [];
  if (e.kind === 'binary')
    return /^(?:\|\||\+\+)$/.test(e.operator) ? alike([e.left, e.right]) : e.operator === '--' ? alike([e.left]) : [];
  if (e.kind === 'for') return as === 'list' && e.options.length === 0 ? [[e.body, 'one']] : [];
  if (e.kind === 'fn') return alike(e.clauses.map(({ body }) => body));
  if (e.kind === 'variable') return valuesOf(file, e, as);
  if (e.kind === 'call' && e.args[0]) {
    if (keepsItems.test(name)) return alike([e.args[0]]);
    if (as === 'one' && takesItem.test(name)) return [[e.args[0], 'list']];
    if (as === 'list' && /^(?:Enum|Stream)\.map$/.test(name) && e.args[1]) return [[e.args[1], 'one']];
  }
  return alike(branchEndsOf(e) ?? definitionsOf(file, e));
}

/** Code that asks for the type converts what needs it. */
const asksForType = onceFor((about: FunctionClause | FileFacts, file: FileFacts): boolean =>
  exprsIn(file, about).some((e) => /\.is_(?:atom|binary)$/.test(calledName(e))),
);

function valuesOf(file: FileFacts, e: Expr, as: Shape): readonly Sought[] {
  const [source, clause] = [bindingOf(file, e)?.source, functionClauseOf(file, e)];
  if (!source || !('path' in source) || source.path.length > 0 || asksForType(clause ?? file, file)) return [];
  if (source.from === 'value') return [[source.expr, as]];
  if (source.from === 'element') return as === 'one' ? [[source.expr, 'list']] : [];
  if (source.from !== 'parameter' || source.clause.def.clauses.length > 1) return [];
  const { def } = source.clause;
  const visited = (source.index === 0 && as === 'one' ? capturesOf(file, def) : []).flatMap((capture) => listGivenTo(file, capture) ?? []);
  const given = localCallsOf(file, def).flatMap(({ args }) => args[source.index] ?? []);
  return [...given.map((each): Sought => [each, as]), ...visited.map((each): Sought => [each, 'list'])];
}

/** The list for whose items a captured function is called. */
export function listGivenTo(file: FileFacts, capture: Expr): Expr | undefined {
  const loop = parentOf(file, capture);
  return loop?.kind === 'call' && isEnumeration(loop) && loop.args[0] !== capture ? loop.args[0] : undefined;
}

const settingsIn = (file: FileFacts) =>
  configIn(file).map(({ range, value }) => ({
    start: range.start,
    one: stringsIn(file, value, 'one'),
    list: stringsIn(file, value, 'list'),
  }));

/** Of the setting that the call reads in production. It is mixed if another environment gives it something else. */
function configuredAs(file: FileFacts, e: Expr, as: Shape, project: ProjectFacts): Strings | undefined {
  const [outer, inner] =
    e.kind === 'access' ? [e.subject, e.key] : e.kind === 'call' && /^Keyword\.(?:get|fetch!)$/.test(calledName(e)) ? e.args : [e];
  const call = outer && definitionOf(file, outer);
  const read = call?.kind === 'call' && call.module === 'Application' ? evaluate(file, call) : undefined;
  if (read?.kind !== 'unknown' || read.source?.kind !== 'configuration' || (inner && inner.kind !== 'atom')) return undefined;
  const [app, keys] = [read.source.app, [read.source.key, ...(inner ? [inner.value] : [])]];
  const of = ({ path, range }: Place) => project.code.gatherIn(path, settingsIn).find(({ start }) => start === range.start)?.[as];
  const setting = settingOf(project.config, app, keys);
  const all = project.config.filter((entry) => entry.app === app && entry.keys.join() === keys.join());
  const fallback = e.kind === 'call' && inner ? e.args[2] : read.fallback?.expr;
  const isMixed = all.some((entry) => of(entry)?.isMixed !== false) || (fallback && stringsIn(file, fallback, as).isMixed);
  return setting && { source: of(setting)?.source, isMixed: isMixed === true };
}

const resultsIn = (file: FileFacts) =>
  functionsIn(file).flatMap((def) =>
    def.clauses.map(({ clause: { body } }) => ({
      name: fullNameOf(def),
      arity: def.arity,
      one: stringsIn(file, body, 'one'),
      list: stringsIn(file, body, 'list'),
    })),
  );

/** Of a function in another file, without arguments that could change its result. */
function returnedAs(file: FileFacts, e: Expr, as: Shape, { code }: ProjectFacts): Strings | undefined {
  if (e.kind !== 'call' || e.args.length > 0 || calledFunction(file, e) || !code.defines(e.module ?? '')) return undefined;
  return gatherNamed(code, calledName(e), resultsIn).find(({ arity }) => arity === 0)?.[as];
}
