/** Recognises calls that only log or emit a metric. */

import { ancestorsOf, type FileFacts } from '../../elixir/facts';
import { calledName, type Expr } from '../../elixir/ir';

export const isLogging = (e: Expr): boolean =>
  e.kind === 'call' && /^(?:Logger\.|:logger\.|IO\.(?:puts|warn)$|:telemetry\.execute$)/.test(calledName(e));

/** Whether `e` is a logging call, or is inside one. */
export const isLogged = (file: FileFacts, e: Expr): boolean => [e, ...ancestorsOf(file, e)].some(isLogging);
