/** Finds code that an edit leaves unused or unreachable, and clauses of one function that it separates. All cause compiler warnings. */

import { bindingCreatedBy, usesOf } from '../../analysis/values/bindings';
import { capturesOf, clausesOf, localCallsOf } from '../../analysis/values/data-flow';
import { enclosing, type FileFacts, functionClauseOf, functionsIn, type ModuleDef, textOf } from '../../elixir/facts';
import { type Clause, descendants, type Expr, isAtom, isVariable, type Variable } from '../../elixir/ir';
import { withBlankComments } from '../../elixir/tokens';
import { type Change, distinctFaults, type EditFault, newFaults } from './change';
import { isMacroSyntax } from './undefined-names';

export const deadCodeFaults = (change: Change): readonly EditFault[] =>
  newFaults(change, (file) => [
    ...[...unusedVariables(file), ...file.modules.flatMap((module) => unusedDefinitions(file, module))].map((what) => ({
      reason: `leaves ${what} unused`,
    })),
    ...unreachableClauses(file),
    ...distinctFaults(scatteredClauses(file)),
  ]);

function unusedVariables(file: FileFacts): readonly string[] {
  return file.exprs.flatMap((e) => {
    const binding = bindingCreatedBy(file, e);
    if (!binding || /^[_&]/.test(binding.name) || usesOf(file, binding).length > 0) return [];
    const around = enclosing(file, e, 'clause', 'arrow', 'match');
    const patterns = around?.kind === 'clause' ? around.patterns : around ? [around.pattern] : [];
    return isRepeated(binding.at, patterns) || isMacroSyntax(file, e) ? [] : `the variable \`${binding.name}\``;
  });
}

/** Whether a variable occurs twice in the patterns, which makes it an equality test. */
const isRepeated = (variable: Variable, patterns: readonly Expr[]): boolean =>
  patterns.flatMap((pattern) => [...descendants(pattern)]).filter((e) => isVariable(e, variable.name)).length > 1;

/** Attributes that the compiler reads, so they never count as unused. */
const compilerAttributePattern = /^(?:impl|behaviour|derive|enforce_keys|\w*doc|compile|dialyzer|deprecated)$/;
const aliasDirectivePattern = /^[ \t]*alias [\w.]+(?:\{[^}]*\}|, as: \w+)?/gm;

/** Attributes and aliases are looked for in the text: type specs and templates use them too, and are not in the IR. */
function unusedDefinitions(file: FileFacts, module: ModuleDef): readonly string[] {
  const text = withBlankComments(textOf(file, module.range));
  const words: readonly string[] =
    text.replace(aliasDirectivePattern, (directive) => directive.split('.')[0] ?? '').match(/(?<![\w.])[@A-Z]\w*[?!]?/g) ?? [];
  const aliased = new Set(text.match(aliasDirectivePattern)?.join().match(/\w+/g));
  const functions = module.functions.filter(
    (def) =>
      def.kind === 'defp' && [...localCallsOf(file, def), ...capturesOf(file, def)].every((e) => functionClauseOf(file, e)?.def === def),
  );
  const attributes = [...module.attributes].filter(
    ([name, writes]) => !compilerAttributePattern.test(name) && words.filter((word) => word === `@${name}`).length <= writes.length,
  );
  return [
    ...functions.map(({ name, arity }) => `the function \`${name}/${arity}\``),
    ...attributes.map(([name]) => `\`@${name}\``),
    ...module.aliases.flatMap(([short]) => (aliased.has(short) && !words.includes(short) ? `the alias \`${short}\`` : [])),
  ];
}

function unreachableClauses(file: FileFacts): readonly EditFault[] {
  const groups = [...functionsIn(file).map(clausesOf), ...file.exprs.flatMap(clauseGroupsOf)];
  const hidden = groups.flatMap((group) =>
    group.filter((clause, at) => group.slice(0, at).some((earlier) => shadowsClause(earlier, clause))),
  );
  const conditions = file.exprs.flatMap((e) => (e.kind === 'cond' ? e.clauses.slice(0, -1) : []));
  return [...hidden, ...conditions.filter(({ patterns }) => isAtom(patterns[0], 'true'))].map(() => ({
    reason: 'leaves a clause that can never match',
  }));
}

function clauseGroupsOf(e: Expr): readonly (readonly Clause[])[] {
  if (e.kind === 'case' || e.kind === 'fn' || e.kind === 'receive') return [e.clauses];
  return e.kind === 'try' ? [e.rescue, e.catch, e.otherwise] : e.kind === 'with' ? [e.otherwise] : [];
}

function shadowsClause({ patterns, guard }: Clause, later: Clause): boolean {
  const coversAll = (all: readonly Expr[], others: readonly Expr[]): boolean =>
    all.length === others.length && all.every((one, at) => covers(one, others[at] as Expr));
  function covers(a: Expr, b: Expr): boolean {
    if (a.kind === 'variable') return a.name === '_' || !isRepeated(a, patterns);
    if (a.kind === 'match') return covers(a.pattern, b) && covers(a.value, b);
    if (b.kind === 'match') return covers(a, b.pattern) || covers(a, b.value);
    if (a.kind === 'atom') return isAtom(b, a.value);
    if (a.kind === 'list') return b.kind === 'list' && !a.tail && !b.tail && coversAll(a.items, b.items);
    return a.kind === 'tuple' && b.kind === 'tuple' && coversAll(a.items, b.items);
  }
  return !guard && coversAll(patterns, later.patterns);
}

function scatteredClauses(file: FileFacts): readonly EditFault[] {
  return file.modules.flatMap(({ functions }) => {
    const inOrder = functions.flatMap(({ clauses }) => clauses).sort((a, b) => a.nameRange.start - b.nameRange.start);
    const apart = inOrder.filter((clause, at) => clause !== clause.def.clauses[0] && inOrder[at - 1]?.def !== clause.def);
    return apart.map(({ def }) => ({ reason: `separates the clauses of \`${def.name}/${def.arity}\`` }));
  });
}
