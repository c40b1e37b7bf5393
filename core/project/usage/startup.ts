/** What runs while a node or a process starts. */

import { type Code, codeAround } from '../../analysis/code';
import { callersOfFunction, depth, summaryAround } from '../../analysis/linking';
import type { Summary } from '../../analysis/summary';
import type { FileFacts } from '../../elixir/facts';
import type { Expr } from '../../elixir/ir';
import type { ProjectContext } from '../project';

const booting = /^Application\.start\/2$|\.(?:init\/1|handle_continue\/2)$/;

/** The `start/2` of an application, the `init/1` or the `handle_continue/2` that leads to the code, also through a task. */
export function startCallbackOf(file: FileFacts, e: Expr, { project }: ProjectContext): Summary | undefined {
  const by = summaryAround(file, e);
  return by && reaching(codeAround(file, project), by);
}

function reaching(code: Code, start: Summary): Summary | undefined {
  const distances = new Map([[start, 0]]);
  for (const [by, distance] of distances) {
    if (booting.test(by.callback ?? '')) return by;
    if (by.callback !== undefined || distance === depth) continue;
    for (const caller of callersOfFunction(code, by)) if (!distances.has(caller.by)) distances.set(caller.by, distance + 1);
  }
  return undefined;
}
