/** Cluster-wide names that a helper builds: `name: Names.dock(id)`, also through several clauses, branches and modules. */

import { type Code, partsOf } from '../../analysis/summaries/project-code';
import { bodiesOf, definitionsOf, reachedFrom, resultsOf } from '../../analysis/values/data-flow';
import { type FileFacts, moduleOf, textOf } from '../../elixir/facts';
import { type Expr, isAtom } from '../../elixir/ir';
import { registries } from '../../libraries/functions';
import { declaredKinds } from '../../libraries/kinds';
import { clusterNameOf } from '../../project/usage/cluster-names';
import { code as quoted } from '../../text/markdown';
import type { Place } from '../../text/positions';
import type { Sighting } from './sighting';

/** Where a value may come from: names that are written in this file, and functions of other files. */
interface Sources {
  readonly names: readonly (Place & { readonly registry: string; readonly shown: string })[];
  readonly calls: readonly string[];
}

/** Each is at the tuple, where the name of a process that is started comes from it. */
export function builtNamesOf(code: Code): readonly Sighting[] {
  const words = new RegExp([String.raw`\{\s*:(?:global|via)\b`, ...registries.map((registry) => `${partsOf(registry)[0]},`)].join('|'));
  const helpers = code.gather([words], resultsIn).filter(({ names }) => names.length > 0);
  const isUsed = (helper: string): boolean => {
    const wrappers = reachedFrom([helper], (name) =>
      code.gatherCalling(name, resultsIn).flatMap((each) => (each.calls.includes(name) ? each.helper : [])),
    );
    return [...wrappers].some((name) => code.gatherCalling(name, givenNamesIn).some(({ calls }) => calls.includes(name)));
  };
  const names = [
    ...helpers.flatMap(({ helper, names: built }) => (isUsed(helper) ? built : [])),
    ...code.gather([words], givenNamesIn).flatMap((given) => given.names),
  ];
  return names.flatMap(({ registry, shown, path, range }) => {
    const kind = declaredKinds.find(({ found }) => found?.some((trace) => trace.registry === registry));
    return kind ? { kind, name: shown, path, range } : [];
  });
}

function sourcesOf(file: FileFacts, values: readonly Expr[]): Sources {
  const reached = [
    ...reachedFrom(values, (e) =>
      e.kind === 'binary' && e.operator === '||' ? [e.left, e.right] : [...resultsOf(e), ...definitionsOf(file, e)],
    ),
  ];
  return {
    names: reached.flatMap((e) => {
      const name = e.kind === 'tuple' ? clusterNameOf(file, e) : undefined;
      if (!name) return [];
      const term = name.term.kind === 'alias' ? name.term.name : textOf(file, name.term.range).replace(/\s+/g, ' ').slice(0, 60);
      const shown = `${quoted(term)} in ${quoted(moduleOf(file, e)?.name ?? file.path)}`;
      return { registry: name.registry, shown, path: file.path, range: e.range };
    }),
    calls: reached.flatMap((e) => (e.kind === 'call' && e.module !== undefined ? `${e.module}.${e.name}` : [])),
  };
}

const resultsIn = (file: FileFacts) =>
  file.modules.flatMap(({ name, functions }) =>
    functions.map((def) => ({
      helper: `${name}.${def.name}`,
      ...sourcesOf(file, bodiesOf(def)),
    })),
  );

const givenNamesIn = (file: FileFacts): readonly Sources[] => [
  sourcesOf(
    file,
    file.exprs.flatMap((e) => givenName(e) ?? []),
  ),
];

const nameOptions = /^(?:(?:registered_|process_|server_)?name|register(?:_as)?|via)$/;

/** `name: …`, `register: …`, `Keyword.put(options, :name, …)`, or the first argument of `:gen_server.start_link/4`. */
function givenName(e: Expr): Expr | undefined {
  if (e.kind === 'pair') return e.key.kind === 'atom' && nameOptions.test(e.key.value) ? e.value : undefined;
  if (e.kind !== 'call') return undefined;
  if (e.module === 'Keyword') return isAtom(e.args[1], 'name') ? e.args[2] : undefined;
  return /^:(?:gen_\w+|supervisor)$/.test(e.module ?? '') && e.name.startsWith('start') ? e.args[0] : undefined;
}
