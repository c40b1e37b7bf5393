/** Values that only go into logs and metrics, so that a wrong one changes nothing that the nodes do. */

import { bindingAt, usesOf } from '../analysis/values/bindings';
import { ancestorsOf, type FileFacts } from '../elixir/facts';
import type { Expr } from '../elixir/ir';
import { contains, type Place } from '../text/positions';
import type { Reading } from './reading';

export const isOnlyLogged = ({ path, range }: Place, { project }: Reading): boolean =>
  project.code.gatherIn(path, loggedRangesIn).some((logged) => contains(logged, range));

const loggedRangesIn = (file: FileFacts) =>
  file.exprs.flatMap((e) => ((e.kind === 'call' || e.kind === 'binary') && isLogged(file, e, 0) ? e.range : []));

const reporting = /^(?:Logger\.\w+|:logger\.\w+|IO\.(?:puts|warn)|:telemetry\.execute)$/;

/** These may choose what runs by the value. */
const branching = /^(?:if|case|cond|with|block|clause)$/;

function isLogged(file: FileFacts, e: Expr, depth: number): boolean {
  const around = [...ancestorsOf(file, e)];
  if (around.some((each) => each.kind === 'call' && reporting.test(`${each.module}.${each.name}`))) return true;
  const holder = around.find(({ kind }) => kind === 'match' || branching.test(kind));
  const binding = depth < 3 && holder?.kind === 'match' && holder.pattern.kind === 'variable' && bindingAt(file, holder.pattern);
  const reads = binding ? usesOf(file, binding) : [];
  return reads.length > 0 && reads.every((use) => isLogged(file, use, depth + 1));
}
