/** Logs and metrics: calls that change nothing that the nodes do. */

import { ancestorsOf, type FileFacts } from '../../elixir/facts';
import { calledName, type Expr } from '../../elixir/ir';

export const isLogging = (e: Expr): boolean =>
  e.kind === 'call' && /^(?:Logger\.|:logger\.|IO\.(?:puts|warn)$|:telemetry\.execute$)/.test(calledName(e));

/** Whether `e` is such a call, or a part of one. */
export const isLogged = (file: FileFacts, e: Expr): boolean => [e, ...ancestorsOf(file, e)].some(isLogging);
