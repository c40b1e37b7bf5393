/** Lists the functions that lead to those which an edit changes. */
import { callersOfFunction, placeOf } from '../analysis/calls/call-graph';
import type { Summary } from '../analysis/summaries/summary';
import { type FileFacts, type FunctionDef, fullNameOf, functionsIn, textOf } from '../elixir/facts';
import type { Caller } from '../lab/race-evidence';
import type { ProjectFacts } from '../project/project';
import { lineAt, lineStarts } from '../text/positions';
import type { CandidateFile } from './candidate';

const plainNamePattern = /^[A-Z][\w.]*\.(?!unquote)[\p{L}_][\p{L}\w]*[?!]?\/\d+$/u;

const nameOf = ({ module, name, arity }: Summary): string => `${module}.${name}/${arity}`;

/** Returns the direct and indirect callers outside of tests, nearest first. `project` is the one before the edit. */
export function callersOfEdit(project: ProjectFacts, files: readonly CandidateFile[]): readonly Caller[] {
  const edited = new Map(files.flatMap((file) => editedFunctionsIn(project, file)).map((fn) => [nameOf(fn), fn]));
  const reached = new Map(edited);
  const callers: Caller[] = [];
  for (const [callee, fn] of reached)
    for (const site of callersOfFunction(project.code, fn)) {
      const [name, { path, range }] = [nameOf(site.function), placeOf(site)];
      // Skip code without a name of its own, such as the body of a `test` or a function that a macro defines.
      if (name === callee || !plainNamePattern.test(name)) continue;
      const line = lineAt(lineStarts(project.sources.at(path)?.text ?? ''), range.start) + 1;
      callers.push({ name, path, line, through: edited.has(callee) ? undefined : callee });
      reached.set(name, site.function);
    }
  return callers;
}

function editedFunctionsIn({ sources, code }: ProjectFacts, { path, before, after }: CandidateFile): readonly Summary[] {
  if (before === undefined) return [];
  const codeOf = (file: FileFacts, def: FunctionDef) => def.module.name + def.clauses.map(({ clause }) => textOf(file, clause.range));
  const [former, now] = [sources.of(path, before).facts(), sources.of(path, after).facts()];
  const kept = new Set(functionsIn(now).map((def) => codeOf(now, def)));
  return functionsIn(former)
    .filter((def) => !kept.has(codeOf(former, def)))
    .flatMap((def) => code.functionsNamed(fullNameOf(def)).filter(({ arity }) => arity === def.arity));
}
