/**
 * Lists all that a step does: the function around an update, its callers, and what they call.
 *
 * Two overlapping duplicates of a racy update write the same value, but after any cure both count. That is wrong for a step that may
 * happen only once, and such a step has to record that it happened. So an edit must know each of the step's reads and writes.
 */

import { libraryEntryOf } from '../../../analysis/calls/call-graph';
import { bodiesCalledBy } from '../../../analysis/calls/callees';
import { mayHaveHiddenCallers } from '../../../analysis/calls/hidden-callers';
import { type ExprInFile, referencesTo } from '../../../analysis/calls/references';
import type { Code } from '../../../analysis/summaries/project-code';
import { utilityModules } from '../../../analysis/summaries/summary';
import { parameterBehind } from '../../../analysis/values/bindings';
import { precedes, reachedFrom } from '../../../analysis/values/data-flow';
import { ancestorsOf, exprsIn, type FileFacts, type FunctionDef, functionClauseOf, parentOf } from '../../../elixir/facts';
import { type Call, type Capture, calledName, descendants, type Expr } from '../../../elixir/ir';
import { countSteps } from '../../../elixir/step-budget';
import { builderModules, changesetSteps, repoModule } from '../../../libraries/ecto';
import { responseModules } from '../../../libraries/phoenix';
import { isRepoCall } from './commits';
import { isPlainInsert } from './plain-inserts';
import { redisCommandOf } from './stores';

export interface Effect {
  readonly kind: 'reads' | 'inserts' | 'changes' | 'broadcasts' | 'unknown';
  /** False if it runs after the update. */
  readonly isEarly: boolean;
}

export interface Step {
  /** The update, and each call that leads to it. */
  readonly sites: readonly ExprInFile[];
  readonly effects: readonly Effect[];
}

/** A step that runs more functions than this counts as unknown. */
const maxFunctions = 200;

/** Describes the step around `update`. The calls in `own` are left out, with all that they run. */
export function stepAround(code: Code, update: ExprInFile, own: readonly Expr[] = []): Step {
  const seen = new Set<FunctionDef>();
  const sites = [
    ...reachedFrom([update], ([e, file]) => {
      const def = functionClauseOf(file, e)?.def;
      if (!def || seen.has(def) || seen.size > maxFunctions) return [];
      seen.add(def);
      return referencesTo(code, file, def);
    }),
  ];
  const skipped = new Set([...own, ...sites.slice(1).map(([e]) => e)]);
  const effectsOn = (isEarly: boolean): readonly Effect[] => {
    const start = sites.flatMap(([site, file]) => {
      const clause = functionClauseOf(file, site);
      // A call that is given the site in a function, as in `once(key, fn -> … end)`, also runs before it.
      const runners = [site, ...ancestorsOf(file, site)]
        .filter(({ kind }) => kind === 'fn' || kind === 'capture')
        .map((e) => parentOf(file, e));
      const isOnSide = (e: Expr): boolean =>
        isEarly ? e === site || runners.includes(e) || precedes(file, e, site) : e !== site && precedes(file, site, e);
      return (clause ? exprsIn(file, clause) : file.exprs).filter((e) => isInvocation(e) && isOnSide(e)).map((e): ExprInFile => [e, file]);
    });
    return kindsRunBy(code, start, skipped).map((kind) => ({ kind, isEarly }));
  };
  const references = sites.map(([e]) => e);
  const isUnknown = seen.size > maxFunctions || [...seen].some((def) => mayHaveHiddenCallers(code, def, references));
  const effects = isUnknown ? [{ kind: 'unknown', isEarly: true } as const] : [...effectsOn(true), ...effectsOn(false)];
  return { sites, effects };
}

/** The effects that may change stored state. */
export const writesOf = ({ effects }: Step): readonly Effect[] => effects.filter(({ kind }) => kind !== 'reads');

const isInvocation = ({ kind }: Expr): boolean => kind === 'call' || kind === 'capture' || kind === 'apply';

/** Follows calls into the project's functions, and classifies those that leave it. */
function kindsRunBy(code: Code, start: readonly ExprInFile[], skipped: ReadonlySet<Expr>): readonly Effect['kind'][] {
  const kinds: Effect['kind'][] = [];
  const [pending, entered] = [[...start], new Set<Expr>()];
  for (const [index, [e, file]] of pending.entries()) {
    countSteps();
    if (skipped.has(e)) continue;
    // A function that a helper is given has been seen where it is written.
    if (e.kind === 'apply' && (index < start.length || !parameterBehind(file, e.fun))) kinds.push('unknown');
    if (e.kind !== 'call' && e.kind !== 'capture') continue;
    const bodies = bodiesCalledBy(code, file, e);
    const kind = bodies.length === 0 ? kindOf(code, file, e) : undefined;
    if (kind) kinds.push(kind);
    for (const [body, home] of bodies.filter(([each]) => !entered.has(each))) {
      if (entered.add(body).size > maxFunctions) return ['unknown'];
      for (const part of descendants(body)) if (isInvocation(part)) pending.push([part, home]);
    }
  }
  return kinds;
}

/** Modules whose functions only compute, log or answer the request, except for `statefulFunctions`. */
const statelessModules: ReadonlySet<string> = new Set([
  ...utilityModules,
  ...builderModules,
  ...responseModules,
  ...'Bitwise Calendar Function Gettext JSON Money :crypto :lists :maps :math :rand :telemetry :timer'.split(' '),
]);
const statefulFunctions = /^(?:send|send_after|send_update\w*|spawn\w*|apply(?:_after|_interval)?|\w+_session|\w+_resp_cookie|\w+_async)$/;
const statelessFunctions = /^(?:System\.\w+_time|System\.unique_integer|Process\.sleep|Application\.(?:get|fetch|compile)_env!?)$/;

/** What contexts, controllers and LiveViews import from the stateless modules. */
const statelessImports =
  /^(?:(?:get|fetch)_(?:change|field)!?|unique_constraint|from|where|select|order_by|limit|lock|preload|join|assign|update|stream(?:_insert|_delete)?|(?:put|clear)_flash|put_status|put_view|json|text|html|render|redirect|send_resp|halt|push_(?:navigate|patch|event)|to_form|d?n?gettext)$/;

const redisReads = /^(?:M?GET|EXISTS|P?TTL|HM?GET|HGETALL|HEXISTS|SISMEMBER|SMEMBERS|SCARD|LLEN|LRANGE|ZSCORE|ZCARD|ZRANGE)$/;

/** Undefined for a call that touches no stored state. */
function kindOf(code: Code, file: FileFacts, e: Call | Capture): Effect['kind'] | undefined {
  const isOnRepo = e.kind === 'call' && isRepoCall(e);
  if (isOnRepo && /^(?:rollback|in_transaction\?)$/.test(e.name)) return undefined;
  if (isOnRepo && /^(?:aggregate|exists\?)$/.test(e.name)) return 'reads';
  const library = libraryEntryOf(code, { calls: isOnRepo ? `${repoModule}.${e.name}` : calledName(e) });
  if (library?.commands) return e.kind === 'call' && redisReads.test(redisCommandOf(file, e)?.verb ?? '') ? 'reads' : 'unknown';
  switch (library?.does) {
    case 'reads rows':
    case 'reads store':
    case 'reads cache':
      return library.onMiss ? 'unknown' : 'reads';
    case 'inserts rows':
      return e.kind === 'call' && isPlainInsert(code, file, e) ? 'inserts' : 'changes';
    case 'inserts job':
      return e.kind === 'call' ? 'inserts' : 'changes';
    case 'changes rows':
      return 'changes';
    case 'tells all nodes':
      return 'broadcasts';
    case 'transaction':
      return undefined;
  }
  const isStateless = e.module
    ? (statelessModules.has(e.module) && !statefulFunctions.test(e.name)) || statelessFunctions.test(calledName(e))
    : !e.receiver && (statelessImports.test(e.name) || changesetSteps.includes(e.name));
  return isStateless ? undefined : 'unknown';
}
