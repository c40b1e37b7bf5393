/** Checks the shape of the argument of `Cluster.Supervisor`, which is `[topologies]` or `[topologies, options]`. */

import { codeAround } from '../../../analysis/summaries/project-code';
import { definitionOf, resultsOfFunction } from '../../../analysis/values/data-flow';
import { evaluate } from '../../../analysis/values/evaluation/evaluate';
import { listOf, type Value } from '../../../analysis/values/evaluation/value';
import { callsTo, collect, type FileFacts, fullNameOf, functionsIn, parentOf } from '../../../elixir/facts';
import { calledName, type Expr, isAlias, type Pair, tupleItems } from '../../../elixir/ir';
import { noEdit } from '../../../lint/edits/attempt';
import { insertAt } from '../../../lint/edits/basic';
import { suggestFix } from '../../../lint/edits/code';
import type { Finding } from '../../../lint/rule';
import type { ProjectFacts } from '../../../project/project';
import { isOneOf } from '../../../text/one-of';

export function* checkSupervisorArguments(file: FileFacts, project: ProjectFacts | undefined): Iterable<Finding> {
  for (const argument of supervisorArgumentsIn(file))
    if (!codeAround(file, project).moduleNamed('Cluster.Supervisor') && !isWrappedElsewhere(file, argument, project))
      yield* checkArgumentShape(file, argument);
}

/** Returns the arguments passed to `Cluster.Supervisor` in child specs and calls. */
function supervisorArgumentsIn(file: FileFacts): readonly Expr[] {
  const tuples = file.exprs.filter((e) => isAlias(tupleItems(e, 2)[0], 'Cluster.Supervisor'));
  const plainData = new Set<Expr | undefined>(tuples.length > 0 ? listsTakenApartIn(file) : []);
  return [
    ...callsTo(file, ['Cluster.Supervisor.start_link/1', 'Cluster.Supervisor.child_spec/1']).flatMap(({ args }) => args),
    ...tuples.filter((tuple) => !plainData.has(parentOf(file, tuple))).flatMap((tuple) => tupleItems(tuple).slice(1)),
  ];
}

/** Returns the lists whose tuples a loop splits into their parts, so that they are no child specs. */
function listsTakenApartIn(file: FileFacts): readonly Expr[] {
  const splits = (e: Expr): boolean => e.kind === 'fn' && e.clauses.every(({ patterns }) => patterns[0]?.kind === 'tuple');
  return collect(file.exprs, (e) => {
    if (e.kind === 'arrow') return e.pattern.kind === 'tuple' ? [e.value] : [];
    return e.kind === 'call' && e.module === 'Enum' && e.args.some(splits) ? e.args.slice(0, 1) : [];
  }).map((list) => definitionOf(file, list));
}

/** Whether the argument comes from a function or a setting that holds `[topologies, …]`, whatever its name says. */
function isWrappedElsewhere(file: FileFacts, argument: Expr, project: ProjectFacts | undefined): boolean {
  const call = definitionOf(file, argument);
  const results =
    call.kind === 'call' && call.module
      ? codeAround(file, project)
          .gatherAt(call.module, topologyResultsIn)
          .filter(({ name }) => name === calledName(call))
      : [];
  const settings = [settingOf(evaluate(file, argument)), ...results.map(({ setting }) => setting)];
  return (
    results.some((result) => result.isWrapped) ||
    (project?.config ?? []).some(({ app, keys, evaluated }) => settings.includes([app, ...keys].join(' ')) && isWrapped(evaluated))
  );
}

const topologyResultsIn = (file: FileFacts) =>
  functionsIn(file)
    .filter(({ name }) => name.endsWith('topologies'))
    .flatMap((def) =>
      resultsOfFunction(def)
        .map((result) => evaluate(file, result))
        .map((value) => ({ name: fullNameOf(def), isWrapped: isWrapped(value), setting: settingOf(value) })),
    );

const settingOf = (value: Value): string | undefined =>
  value.kind === 'unknown' && value.source?.kind === 'configuration' ? `${value.source.app} ${value.source.key}` : undefined;

/** A topology is a tuple, so a list that holds a list, or topologies, is the whole argument. */
const isWrapped = (value: Value): boolean =>
  value.kind === 'list' && value.items.some((item) => item.kind === 'list' || areTopologies(item.expr, item));

function* checkArgumentShape(file: FileFacts, argument: Expr): Iterable<Finding> {
  const value = evaluate(file, argument);
  if (areTopologies(argument, value)) {
    if (listOf(value).items.some(isOption)) {
      const message =
        'Invalid `Cluster.Supervisor` argument: it takes no keyword list of options, and crashes at startup. Write `[topologies, [name: …]]`.';
      yield {
        range: argument.range,
        message,
        whyNoEdit: () => noEdit('Only you know which of these entries are topologies, and which are options of the supervisor.'),
      };
      return;
    }
    const title = 'Wrap the topologies in a list';
    const isPairs = argument.kind === 'list' && argument.bare;
    const edits = [insertAt(argument.range.start, '['), insertAt(argument.range.end, ']')];
    yield {
      range: argument.range,
      message:
        'Invalid `Cluster.Supervisor` argument: bare topologies crash it at startup. Wrap them in a list: `[topologies]` or `[topologies, options]`.',
      ...(isPairs
        ? { suggestions: () => suggestFix(title, insertAt(argument.range.start, '[['), insertAt(argument.range.end, ']]')) }
        : { fix: { title, edits } }),
    };
    return;
  }
  const [topologies, ...options] = argument.kind === 'list' ? argument.items : [];
  const [first, last] = [options[0], options.at(-1)];
  if (!topologies || topologies.kind === 'pair' || !first || !last || !options.every((option): option is Pair => option.kind === 'pair'))
    return;
  const range = { start: first.range.start, end: last.range.end };
  const edits = [insertAt(range.start, '['), insertAt(range.end, ']')];
  yield {
    range,
    message:
      'Invalid `Cluster.Supervisor` argument: it crashes at startup unless the options are a nested list. Write `[topologies, [name: …]]`.',
    fix: { title: 'Put the options in a list', edits },
  };
}

/** Whether the argument is the bare topologies: a keyword list, or a config read or call result with a name like `topologies`. */
function areTopologies(argument: Expr, value: Value): boolean {
  if (value.kind === 'unknown') {
    if (value.source?.kind === 'configuration') return /topolog/.test(value.source.key);
    return value.expr.kind === 'call' && /topologies$/.test(nameOf(argument));
  }
  const { items, open } = listOf(value);
  if (items.length === 0) return value.kind === 'list' && !open;
  return items.every((item) => item.kind === 'tuple' && item.items[0]?.kind === 'atom');
}

/** Whether a keyword entry is an option for the supervisor, and not a topology, whose value is a list. */
function isOption(entry: Value): boolean {
  const [key, value] = entry.kind === 'tuple' ? entry.items : [];
  return (key?.kind === 'atom' && isOneOf(key.value, 'topologies', 'name')) || value?.kind === 'atom';
}

const nameOf = (e: Expr): string => (e.kind === 'variable' || e.kind === 'call' || e.kind === 'attribute' ? e.name : '');
