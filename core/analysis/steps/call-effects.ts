/** Follows calls into the project's functions, and classifies those that leave it by what they do to stored state. */

import type { FileFacts } from '../../elixir/facts';
import { type Call, type Capture, calledName, descendants, type Expr } from '../../elixir/ir';
import { countSteps } from '../../elixir/step-budget';
import { builderModules, changesetSteps, repoModule } from '../../libraries/ecto';
import { responseModules } from '../../libraries/phoenix';
import { libraryEntryOf } from '../calls/call-graph';
import { bodiesCalledBy } from '../calls/callees';
import type { ExprInFile } from '../calls/references';
import { isRepoCall, redisCommandOf } from '../stores/store-calls';
import type { Code } from '../summaries/project-code';
import { utilityModules } from '../summaries/summary';
import { parameterBehind } from '../values/bindings';
import { schemasOfPlainInsert } from './plain-inserts';

export interface CallEffect {
  readonly kind: 'reads' | 'inserts' | 'changes' | 'broadcasts' | 'unknown';
  readonly at: ExprInFile;
}

export interface Run {
  readonly effects: readonly CallEffect[];
  /** The expressions that it starts from, and those of each function that it enters. */
  readonly exprs: readonly ExprInFile[];
}

/** Code that runs more functions than this counts as unknown. */
export const maxFunctions = 200;

export function runOf(code: Code, start: readonly ExprInFile[], isSkipped: (at: ExprInFile) => boolean): Run {
  const effects: CallEffect[] = [];
  const [exprs, entered] = [[...start], new Set<Expr>()];
  for (const [index, at] of exprs.entries()) {
    countSteps();
    const [e, file] = at;
    if (!isInvocation(e) || isSkipped(at)) continue;
    // A function that a helper is given has been seen where it is written.
    if (e.kind === 'apply' && (index < start.length || !parameterBehind(file, e.fun))) effects.push({ kind: 'unknown', at });
    if (e.kind !== 'call' && e.kind !== 'capture') continue;
    const bodies = bodiesCalledBy(code, file, e);
    const kind = bodies.length === 0 ? kindOf(code, file, e) : undefined;
    if (kind) effects.push({ kind, at });
    for (const [body, home] of bodies.filter(([each]) => !entered.has(each))) {
      if (entered.add(body).size > maxFunctions) return { effects: [{ kind: 'unknown', at }], exprs };
      for (const part of descendants(body)) exprs.push([part, home]);
    }
  }
  return { effects, exprs };
}

export const isInvocation = ({ kind }: Expr): boolean => kind === 'call' || kind === 'capture' || kind === 'apply';

/** Modules whose functions only compute, log or answer the request, except for `statefulFunctions`. */
const statelessModules: ReadonlySet<string> = new Set([
  ...utilityModules,
  ...builderModules,
  ...responseModules,
  ...'Bitwise Calendar Function Gettext JSON Money :crypto :lists :maps :math :rand :telemetry :timer'.split(' '),
]);
const statefulFunctions =
  /^(?:send|send_after|send_update\w*|spawn\w*|apply(?:_after|_interval)?|(?!get_)\w+_session|\w+_resp_cookie|\w+_async)$/;
const statelessFunctions = /^(?:System\.\w+_time|System\.unique_integer|Process\.sleep|Application\.(?:get|fetch|compile)_env!?)$/;

/** What contexts, controllers and LiveViews import from the stateless modules. */
const statelessImports =
  /^(?:(?:get|fetch)_(?:change|field)!?|unique_constraint|from|where|select|order_by|limit|lock|preload|join|assoc|ago|from_now|assign(?:_new)?|get_(?:req_header|session|connect_info|connect_params)|attach_hook|update|stream(?:_insert|_delete)?|(?:put|clear)_flash|put_status|put_view|json|text|html|render|redirect|send_resp|halt|push_(?:navigate|patch|event)|to_form|connected\?|d?n?gettext)$/;

const redisReads = /^(?:M?GET|EXISTS|P?TTL|HM?GET|HGETALL|HEXISTS|SISMEMBER|SMEMBERS|SCARD|LLEN|LRANGE|ZSCORE|ZCARD|ZRANGE)$/;

/** Undefined for a call that touches no stored state. */
function kindOf(code: Code, file: FileFacts, e: Call | Capture): CallEffect['kind'] | undefined {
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
      return e.kind === 'call' && schemasOfPlainInsert(code, file, e) ? 'inserts' : 'changes';
    case 'inserts job':
      return e.kind === 'call' ? 'inserts' : 'changes';
    case 'changes rows':
      return 'changes';
    case 'tells all nodes':
      return 'broadcasts';
    case 'transaction':
    case 'listens':
      return undefined;
  }
  const isStateless = e.module
    ? (statelessModules.has(e.module) && !statefulFunctions.test(e.name)) || statelessFunctions.test(calledName(e))
    : !e.receiver && (statelessImports.test(e.name) || changesetSteps.includes(e.name));
  return isStateless ? undefined : 'unknown';
}
