/** Follows calls into the project's functions, and classifies those that leave it by what they do to stored state. */

import type { FileFacts } from '../../elixir/facts';
import { type Call, type Capture, calledName, descendants, type Expr } from '../../elixir/ir';
import { countSteps } from '../../elixir/step-budget';
import { isMulti, multiReads, repoModule } from '../../libraries/ecto';
import { statefulFunctions, statelessFunctions, statelessImports, statelessModules } from '../../libraries/stateless';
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
  /** The expression that the run starts from, and that leads to `at`. */
  readonly via: ExprInFile;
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
  const [exprs, origins, entered] = [[...start], [...start], new Set<Expr>()];
  for (const [index, at] of exprs.entries()) {
    countSteps();
    const [[e, file], via] = [at, origins[index] as ExprInFile];
    if (!isInvocation(e) || isSkipped(at)) continue;
    // A function that a helper is given has been seen where it is written.
    if (e.kind === 'apply' && (index < start.length || !parameterBehind(file, e.fun))) effects.push({ kind: 'unknown', at, via });
    if (e.kind !== 'call' && e.kind !== 'capture') continue;
    const bodies = bodiesCalledBy(code, file, e);
    const kind = bodies.length === 0 ? kindOf(code, file, e) : undefined;
    if (kind) effects.push({ kind, at, via });
    for (const [body, home] of bodies.filter(([each]) => !entered.has(each))) {
      if (entered.add(body).size > maxFunctions) return { effects: [...effects, { kind: 'unknown', at, via }], exprs };
      for (const part of descendants(body)) {
        exprs.push([part, home]);
        origins.push(via);
      }
    }
  }
  return { effects, exprs };
}

export const isInvocation = ({ kind }: Expr): boolean => kind === 'call' || kind === 'capture' || kind === 'apply';

const redisReads = /^(?:M?GET|EXISTS|P?TTL|HM?GET|HGETALL|HEXISTS|SISMEMBER|SMEMBERS|SCARD|LLEN|LRANGE|ZSCORE|ZCARD|ZRANGE)$/;

/** Undefined for a call that touches no stored state. */
function kindOf(code: Code, file: FileFacts, e: Call | Capture): CallEffect['kind'] | undefined {
  const isOnRepo = e.kind === 'call' && isRepoCall(e);
  if (isOnRepo && /^(?:rollback|in_transaction\?)$/.test(e.name)) return undefined;
  if (isOnRepo ? /^(?:aggregate|exists\?)$/.test(e.name) : isMulti(e) && multiReads.includes(e.name)) return 'reads';
  if (e.kind === 'call' && calledName(e) === 'Agent.get' && e.args[1]?.kind === 'fn') return 'reads';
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
    ? ((utilityModules.has(e.module) || statelessModules.includes(e.module)) && !statefulFunctions.test(e.name)) ||
      statelessFunctions.test(calledName(e))
    : !e.receiver && statelessImports.has(e.name);
  return isStateless ? undefined : 'unknown';
}
