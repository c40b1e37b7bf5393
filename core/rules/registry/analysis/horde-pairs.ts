/** Decides whether a Horde supervisor and a Horde registry serve the same processes. */

import { calleesOf } from '../../../analysis/calls/call-graph';
import { lastPart } from '../../../analysis/sources/project-sources';
import type { Code } from '../../../analysis/summaries/project-code';
import type { Summary } from '../../../analysis/summaries/summary';
import { dependenciesInFileOf } from '../../../analysis/values/data-flow';
import { constantOf } from '../../../analysis/values/evaluation/evaluate';
import { collect, exprsIn, type FileFacts, fullNameOf, functionsIn } from '../../../elixir/facts';
import { startedOnDemand } from '../../../project/on-demand';
import { isOneOf } from '../../../text/one-of';

/** Whether a child of the supervisor, or the function that starts it, names the registry: itself, or within two calls. */
export function childrenUseRegistry(code: Code, supervisor: string | undefined, registry: string | undefined): boolean {
  const children = startedOnDemand(code).filter((child) => child.isTakenOver && (child.supervisor ?? supervisor) === supervisor);
  if (registry === undefined || children.length === 0) return false;
  const users = new Set(
    code.gather([lastPart(registry)], namesByFunctionIn).flatMap(({ fn, names }) => (names.includes(registry) ? fn : [])),
  );
  const withCallees = (functions: readonly Summary[]): readonly Summary[] => [
    ...new Set(functions.flatMap((fn) => [fn, ...fn.steps.flatMap((step) => calleesOf(code, step))])),
  ];
  const own = new Set(children.flatMap(({ module, by }) => [...code.functionsOf(module), ...code.functionsNamed(by)]));
  return withCallees(withCallees([...own])).some(({ module, name }) => users.has(`${module}.${name}`));
}

const namesByFunctionIn = (file: FileFacts) =>
  functionsIn(file).map((def) => ({
    fn: fullNameOf(def),
    names: collect(
      def.clauses.flatMap((clause) => exprsIn(file, clause)).flatMap((e) => (e.kind === 'attribute' ? dependenciesInFileOf(file, e) : e)),
      (e) => (isOneOf(e.kind, 'alias', 'atom', 'attribute') ? (constantOf(file, e) ?? []) : []),
    ),
  }));
