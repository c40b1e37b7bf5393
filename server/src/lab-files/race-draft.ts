/**
 * Generates a race file for the function that contains a finding. Parts that cannot be inferred from the code become
 * `raise "TODO: …"`.
 */

import { fileHeaderLines, isAlias, todo } from '../../../core/drafts/placeholders';
import { callsIn, callsTo, type FileFacts, type FunctionClause, type FunctionDef, findFunction, textOf } from '../../../core/elixir/facts';
import { descendants, type Expr } from '../../../core/elixir/ir';
import type { LintFinding } from '../../../core/lint/linter';
import { raceShapesByRule } from '../../../core/lint/race-shapes';
import { fileStemOf } from '../../../core/text/elixir';
import type { RaceFile } from '../../../core/workspace/protocol';

const nodeLocalStoreModules: ReadonlySet<string | undefined> = new Set([':atomics', ':counters', ':persistent_term']);

/** The source lines of the race's `setup` block and of the raced call. */
interface Draft {
  readonly setup: readonly string[];
  readonly call: readonly string[];
}

export function draftRaceFile(file: FileFacts, { rule, range }: Pick<LintFinding, 'rule' | 'range'>): RaceFile | undefined {
  const shape = raceShapesByRule[rule.id];
  if (!shape) return undefined;
  const holder = [...file.owners.values()].find(({ clause }) => clause.range.start <= range.start && range.start < clause.range.end);
  if (!holder || !isAlias(holder.def.module.name) || !/^[a-z_]\w*[?!]?$/.test(holder.def.name)) return undefined;
  const entry = publicEntryClauseOf(file, holder);
  const { def } = entry ?? holder;
  const { setup, call } = entry ? draftCallTo(file, entry) : { setup: [], call: [todo(`the call that makes ${nameOf(def)} run`)] };
  const isOfOneNode =
    shape.state === 'node' ||
    (rule.id === 'kv-get-then-put' && callsIn(file, holder).some(({ module }) => nodeLocalStoreModules.has(module)));
  const table = shape.state === 'node' ? writtenEtsTableOf(file, holder) : undefined;
  const observe = table ? `Enum.sort(:ets.tab2list(${table}))` : todo('read the state that the calls change');
  const lines = [
    ...(setup.length > 0 ? ['  # Runs before each schedule. Fixtures from test/support work.', ...block('setup', setup), ''] : []),
    ...(shape.state === 'rows' && setup.length + call.length > 1
      ? ['  # Load rows inside the call: a struct from the setup is stale in a serial order too.']
      : []),
    ...(call.length === 1 ? [`  a ${call[0]}`] : block('a', call)),
    ...(shape.hasReader ? [`  b ${todo('the call that reads this state')}`] : []),
    ...(shape.state === 'rows' ? [] : [`  observe ${observe}`]),
    ...(isOfOneNode ? ['  nodes 1'] : []),
    '  crashes false',
  ];
  return {
    name: `${fileStemOf(`${def.module.name}.${def.name}`)}.race.exs`,
    text: [
      ...fileHeaderLines(rule.id, 'race', lines),
      `race "${nameOf(def)} with ${shape.hasReader ? 'a reader' : 'itself'}" do`,
      ...lines,
      'end',
      '',
    ].join('\n'),
  };
}

const nameOf = ({ module, name, arity }: FunctionDef): string => `${module.name}.${name}/${arity}`;

const block = (keyword: string, lines: readonly string[]): readonly string[] => [
  `  ${keyword} do`,
  ...lines.map((line) => `    ${line}`),
  '  end',
];

/**
 * Returns the clause itself if it is public, or else its nearest public caller in the module. Skips callbacks, which only their own process
 * calls.
 */
function publicEntryClauseOf(file: FileFacts, holder: FunctionClause): FunctionClause | undefined {
  const { module } = holder.def;
  const callers = new Map<FunctionDef | undefined, FunctionClause[]>();
  for (const clause of module.functions.flatMap(({ clauses }) => clauses)) {
    for (const call of callsIn(file, clause).filter((call) => call.module === module.name)) {
      const callee = findFunction(module, call.name, call.args.length);
      callers.set(callee, [...(callers.get(callee) ?? []), clause]);
    }
  }
  const reached = new Set([holder]);
  for (const clause of reached) {
    if (clause.def.callback !== undefined) continue;
    if (clause.def.kind === 'def') return clause;
    for (const caller of callers.get(clause.def) ?? []) reached.add(caller);
  }
  return undefined;
}

/**
 * Drafts a call that matches the clause. Literal patterns become arguments as they are. Structs are loaded inside the raced call, as a real
 * caller would do.
 */
function draftCallTo(file: FileFacts, { def, clause }: FunctionClause): Draft {
  const defaults = def.clauses.find((other) => other.defaults.size > 0)?.defaults;
  const isOptional = (index: number) => def.minArity < def.arity && (defaults ? defaults.has(index) : index >= def.minArity);
  const needsAll = clause.patterns.some((pattern, index) => isOptional(index) && pattern.kind !== 'variable');
  const setup: string[] = [];
  const loads: string[] = [];
  const names = new Set<string>();
  const args = clause.patterns.flatMap((pattern, index) => {
    if (isOptional(index) && !needsAll) return [];
    const source = textOf(file, pattern.range).replace(/\s+/g, ' ');
    if (isLiteral(pattern) && !textOf(file, pattern.range).includes('\n')) return [textOf(file, pattern.range)];
    if (pattern.kind === 'alias') return [pattern.name];
    const sides = pattern.kind === 'match' ? [pattern.pattern, pattern.value] : [pattern];
    const variable = sides.flatMap((side) => (side.kind === 'variable' ? side.name.replace(/^_+/, '') : []))[0];
    const struct = sides.flatMap((side) => (side.kind === 'map' && side.struct?.kind === 'alias' ? side.struct.name : []))[0];
    const name = variable && /^[a-z]/.test(variable) && !names.has(variable) ? variable : `argument${index + 1}`;
    names.add(name);
    if (struct) loads.push(`${name} = ${todo(`load the %${struct}{}`)}`);
    else setup.push(`${name} = ${todo(`a value ${pattern.kind === 'variable' ? `for ${name}` : `that matches ${source}`}`)}`);
    return [name];
  });
  if (loads.length > 0) setup.unshift(todo('insert the rows that the call loads'));
  return { setup, call: [...loads, `${def.module.name}.${def.name}(${args.join(', ')})`] };
}

const literalKinds: ReadonlySet<Expr['kind']> = new Set(['atom', 'integer', 'float', 'string', 'tuple', 'list', 'pair']);

const isLiteral = (pattern: Expr): boolean => [...descendants(pattern)].every(({ kind }) => literalKinds.has(kind));

/** Returns the table of the clause's first ETS write as Elixir source, or undefined unless it is an atom or alias. */
function writtenEtsTableOf(file: FileFacts, holder: FunctionClause): string | undefined {
  const [argument] = callsTo(file, [':ets.insert', ':ets.update_element', ':ets.delete_all_objects'], holder)[0]?.args ?? [];
  const table = argument?.kind === 'attribute' ? holder.def.module.attributes.get(argument.name)?.at(-1) : argument;
  if (table?.kind === 'alias') return table.name;
  return table?.kind === 'atom' ? textOf(file, table.range) : undefined;
}
