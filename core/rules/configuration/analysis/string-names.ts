/** Traces a value used as a node name, or a list of node names, back to strings. */

import { defineFlow } from '../../../analysis/solver/flow';
import { evaluate } from '../../../analysis/values/evaluation/evaluate';
import { parameterAt } from '../../../analysis/values/flow/backward';
import type { Selectors } from '../../../analysis/values/flow/parts';
import { mayExcludeStrings } from '../../../analysis/values/type-tests';
import type { FileFacts } from '../../../elixir/facts';
import { calledName, type Expr, isAtom, isTextLike } from '../../../elixir/ir';
import { configIn, effectiveSettingOf } from '../../../project/config';
import type { ProjectFacts } from '../../../project/project';
import type { Place } from '../../../text/positions';

/** Whether a value is a single node name or a list of names. */
export type NodeNameShape = 'one' | 'list';

export interface StringOrigin {
  /** Where the first string is created. Undefined if no string reaches the value. */
  readonly source: Place | undefined;
  /** Whether the value may also hold non-strings, such as atoms. */
  readonly isMixed: boolean;
}

const stringReturningCallPattern =
  /^(?:System\.(?:get_env|fetch_env!)|String\.(?:trim\w*|replace\w*|downcase|to_charlist)|(?:Kernel|Atom|List)\.to_(?:string|charlist)|Enum\.join|File\.read!)$/;

/** A read of the application config that supplies a node name or a list of names. */
interface NodeNameSetting {
  readonly app: string;
  readonly keys: readonly string[];
  readonly shape: NodeNameShape;
  readonly isFallbackMixed: boolean;
}

const stringNameFlow = defineFlow<'string' | NodeNameSetting>('node names as strings', {
  crosses: ['result', 'caller'],
  stopAt(file, e) {
    const clauses = parameterAt(file, e)?.owner.def.clauses ?? [];
    return clauses.length > 1 || mayExcludeStrings(file, e);
  },
  from: (file, e, path) => (createsStrings(e, path) ? 'string' : settingRead(file, e, path)),
  through: (_file, e) => (isAtom(e, 'nil') ? [] : undefined),
});

export function stringOriginOf(file: FileFacts, e: Expr, shape: NodeNameShape, project?: ProjectFacts): StringOrigin {
  const { sources, ends } = stringNameFlow.into(file, e, project?.code, shape === 'list' ? ['item'] : []);
  const all = sources.map(({ found, at }) =>
    found === 'string' ? { source: at, isMixed: false } : project && stringOriginOfSetting(found, project),
  );
  return { source: all.find((each) => each?.source)?.source, isMixed: ends.size > 0 || all.some((each) => each?.isMixed !== false) };
}

function createsStrings(e: Expr, path: Selectors): boolean {
  if (path.join() === 'item')
    return e.kind === 'sigil' ? /^[wW]$/.test(e.name) && !e.modifiers.includes('a') : calledName(e) === 'String.split';
  if (e.kind === 'sigil' || path.length > 0) return e.kind === 'sigil' && path.length === 0 && /^[sScC]$/.test(e.name);
  return isTextLike(e) || stringReturningCallPattern.test(calledName(e));
}

function settingRead(file: FileFacts, e: Expr, path: Selectors): NodeNameSetting | undefined {
  const read = e.kind === 'call' && e.module === 'Application' ? evaluate(file, e) : undefined;
  const shape = path.at(-1) === 'item' ? 'list' : 'one';
  const inner = shape === 'list' ? path.slice(0, -1) : path;
  if (read?.kind !== 'unknown' || read.source?.kind !== 'configuration' || inner.some((key) => !key.startsWith('.'))) return undefined;
  const isFallbackMixed = read.fallback !== undefined && stringNameFlow.into(file, read.fallback.expr, undefined, path).ends.size > 0;
  return { app: read.source.app, keys: [read.source.key, ...inner.map((key) => key.slice(1))], shape, isFallbackMixed };
}

const stringOriginsOfConfigIn = (file: FileFacts) =>
  configIn(file).map(({ range, value }) => ({
    start: range.start,
    one: stringOriginOf(file, value, 'one'),
    list: stringOriginOf(file, value, 'list'),
  }));

/**
 * Traces the production value of a setting back to strings. The result is mixed if any environment, or the fallback, may give a non-string.
 */
function stringOriginOfSetting({ app, keys, shape, isFallbackMixed }: NodeNameSetting, project: ProjectFacts): StringOrigin | undefined {
  const of = ({ path, range }: Place) =>
    project.code.gatherIn(path, stringOriginsOfConfigIn).find(({ start }) => start === range.start)?.[shape];
  const setting = effectiveSettingOf(project.config, app, keys);
  const all = project.config.filter((entry) => entry.app === app && entry.keys.join() === keys.join());
  return setting && { source: of(setting)?.source, isMixed: isFallbackMixed || all.some((entry) => of(entry)?.isMixed !== false) };
}
