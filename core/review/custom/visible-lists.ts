/** Whether a value is made of the nodes that are visible now, also through functions and parameters of other modules. */

import { shrinkingSourceOf } from '../../analysis/nodes/visible-nodes';
import { type Code, onceInCode } from '../../analysis/summaries/project-code';
import { definitionsOf, inputsOf, reachedFrom } from '../../analysis/values/data-flow';
import { type FileFacts, functionClauseOf } from '../../elixir/facts';
import { type Expr, isVariable } from '../../elixir/ir';
import { doesAny, libraryFunctionOf, nodeLists } from '../../libraries/functions';

/** What one file knows of a value. */
export interface Provenance {
  readonly isVisible: boolean;
  /** The functions whose results it is made of. */
  readonly calls: readonly string[];
  /** The parameters that it is made of, as `Module.function 0`. */
  readonly parameters: readonly string[];
}

export function provenanceOf(file: FileFacts, value: Expr): Provenance {
  // What other nodes answer is no list of nodes.
  const isEnd = (e: Expr): boolean => e.kind === 'call' && (doesAny(e, 'runs on other nodes') || libraryFunctionOf(e)?.waits === true);
  const parts = [...reachedFrom([value], (e) => (isEnd(e) ? [] : [...inputsOf(file, e), ...definitionsOf(file, e)]))];
  const shrinks = (e: Expr): boolean => (e === value || e.kind === 'field') && shrinkingSourceOf(file, e) !== undefined;
  return {
    isVisible: parts.some((e) => (e.kind === 'call' && libraryFunctionOf(e)?.visible !== undefined) || shrinks(e)),
    calls: [...new Set(parts.flatMap((e) => (e.kind === 'call' && /^[A-Z]/.test(e.module ?? '') ? `${e.module}.${e.name}` : [])))],
    parameters: parts.flatMap((e) => (e.kind === 'variable' ? parametersOf(file, e) : [])),
  };
}

function parametersOf(file: FileFacts, e: Expr): readonly string[] {
  const { clause, def } = functionClauseOf(file, e) ?? {};
  const index = clause?.patterns.findIndex((pattern) => e.kind === 'variable' && isVariable(pattern, e.name)) ?? -1;
  const isParameter = def !== undefined && index >= 0;
  return isParameter ? [`${def.module.name}.${def.name} ${index}`] : [];
}

export interface VisibleLists {
  isVisible(provenance: Provenance): boolean;
  /** The files that may hold such a value. */
  readonly paths: readonly string[];
}

const known = onceInCode<'lists', VisibleLists>();

/** Modules that a list is followed through. */
const hops = 3;

export const visibleListsOf = (code: Code): VisibleLists => known(code, 'lists', () => follow(code));

function follow(code: Code): VisibleLists {
  const [returning, parameters] = [new Set<string>(), new Set<string>()];
  const isVisible = (of: Provenance): boolean =>
    of.isVisible || of.calls.some((name) => returning.has(name)) || of.parameters.some((name) => parameters.has(name));
  const paths = new Set(code.filesWith([listWords]).map(({ path }) => path));
  for (let hop = 0; hop < hops; hop++) {
    for (const { to, isResult, from } of [...paths].flatMap((path) => code.gatherIn(path, flowsIn))) {
      // What a function makes of its parameter is visible only for the callers that pass visible nodes.
      const found = isResult ? returning : parameters;
      if (found.has(to) || !isVisible(isResult ? { ...from, parameters: [] } : from)) continue;
      found.add(to);
      const name = to.split(' ')[0] ?? '';
      for (const { path } of isResult ? code.callsTo(name) : code.functionsNamed(name)) paths.add(path);
    }
  }
  return { isVisible, paths: [...paths].sort() };
}

const listWords = new RegExp([...nodeLists.map((name) => name.replace('.', String.raw`\.`)), 'nodedown', String.raw`\.ping\b`].join('|'));

/** The results of functions, and the arguments of calls. */
function flowsIn(file: FileFacts) {
  const results = file.modules.flatMap(({ name, functions }) =>
    functions.flatMap((def) =>
      def.callback
        ? []
        : def.clauses.map(({ clause }) => ({ to: `${name}.${def.name}`, isResult: true, from: provenanceOf(file, clause.body) })),
    ),
  );
  const passed = [...file.calls].flatMap(([name, calls]) =>
    /^(?:[:?]|(?:Kernel|Enum|Map|List|MapSet|Keyword|String|Logger)\.)/.test(name)
      ? []
      : calls.flatMap(({ args }) => args.map((arg, index) => ({ to: `${name} ${index}`, isResult: false, from: provenanceOf(file, arg) }))),
  );
  return [...results, ...passed];
}
