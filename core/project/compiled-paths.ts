/** Which files Mix compiles for production: `elixirc_paths`, and the `apps` of an umbrella. */

import type { Code } from '../analysis/summaries/project-code';
import { calledFunction, clausesOf } from '../analysis/values/data-flow';
import { evaluate, evaluatorWhere } from '../analysis/values/evaluation/evaluate';
import { lookUp, textOf, type Value } from '../analysis/values/evaluation/value';
import { type FileFacts, functionsIn } from '../elixir/facts';
import type { Clause, Expr } from '../elixir/ir';
import { directoryOf, normalisePath } from '../text/paths';
import type { Place } from '../text/positions';
import { type BranchTest, isEnvironment, testOfCondition, testsOfClauses, testToReachChild } from './branch-tests';
import { passesInEnvironment } from './environment';
import { type App, appAt } from './project';

/** Returns the `mix.exs` option that excludes the file from the production build, or undefined if none does. */
export function findProductionExclusion(code: Code, apps: readonly App[], path: string): Place | undefined {
  const app = appAt(apps, path);
  if (!app || !path.endsWith('.ex')) return undefined;
  const [umbrella] = app.root === '' ? [] : code.gatherIn('mix.exs', readCompiledPaths);
  if (umbrella?.apps && !umbrella.apps.includes(app.name)) return umbrella;
  const [mix] = code.gatherIn(normalisePath(`${app.root}/mix.exs`).replace(/^\//, ''), readCompiledPaths);
  const isIn = (directory: string): boolean => `/${path}/`.startsWith(`${directory}/`) || directory === '/';
  if (!mix?.production || mix.production.some(isIn)) return undefined;
  // A file beside `mix.exs` is probably a draft, and one in another `lib` may belong to another project. These count as excluded only if
  // dev or test compiles them.
  const isStray = directoryOf(path) === app.root || /(?:^|\/)lib\//.test(path.slice(app.root.length));
  return !isStray || mix.others.some(isIn) ? mix : undefined;
}

/**
 * Reads `elixirc_paths` and `apps` from a `mix.exs`. Directories start with `/`, the project root. A list is undefined if it is absent or
 * partly computed.
 */
function readCompiledPaths(file: FileFacts) {
  const project = functionsIn(file).find(({ name, minArity }) => name === 'project' && minArity === 0);
  const body = project?.clauses[0]?.clause.body;
  if (!project || !body) return [];
  const [production, ...others] = ['prod', 'dev', 'test'].map((environment) => evaluatorIn(file, environment)(body));
  const directoriesOf = (options: Value | undefined): readonly string[] | undefined => {
    const given = lookUp(options, 'elixirc_paths');
    const written = given && textsOf(given);
    return written?.map((path) => normalisePath(path.startsWith('/') ? path : `/${directoryOf(file.path)}/${path}`));
  };
  const apps = lookUp(production, 'apps');
  return [
    {
      path: file.path,
      range: (apps ?? lookUp(production, 'elixirc_paths'))?.expr.range ?? project.nameRange,
      apps: apps && textsOf(apps),
      production: directoriesOf(production),
      others: others.flatMap((options) => directoriesOf(options) ?? []),
    },
  ];
}

function textsOf(list: Value): readonly string[] | undefined {
  const texts = list.kind === 'list' && !list.open ? list.items.map(textOf) : [undefined];
  return texts.every((text) => text !== undefined) ? texts : undefined;
}

/** Returns an evaluator that takes the branches and function clauses selected by the given Mix environment. */
function evaluatorIn(file: FileFacts, environment: string): (e: Expr) => Value {
  const bodyOf = (clauses: readonly Clause[], test: (clause: Clause) => BranchTest, given = environment) =>
    clauses.find((clause) => passesInEnvironment(given, test(clause)))?.body;
  return evaluatorWhere(file, (e) => {
    if (e.kind === 'case' || e.kind === 'cond') return bodyOf(e.clauses, (clause) => testToReachChild(file, e, clause));
    if (e.kind === 'if') {
      const holds = passesInEnvironment(environment, testOfCondition(file, e.condition));
      return holds === undefined ? undefined : ((holds ? e.consequent : e.alternative) ?? null);
    }
    const def = e.kind === 'call' ? calledFunction(file, e) : undefined;
    const [given] = def && e.kind === 'call' ? e.args.map((arg) => evaluate(file, arg)) : [];
    const selecting = given && (isEnvironment(given) ? environment : textOf(given));
    if (!def || selecting === undefined) return undefined;
    const clauses = clausesOf(def);
    const tests = testsOfClauses(file, clauses, ['environment']);
    return bodyOf(clauses, (clause) => tests.get(clause), selecting);
  });
}
