/** Proves that a write declares no constraint. Ecto then raises if the database refuses the write, instead of returning an error. */
import { bindingOf } from '../../../../analysis/values/bindings';
import { bodiesOf, branchEndsOf } from '../../../../analysis/values/data-flow';
import { type FileFacts, parentOf } from '../../../../elixir/facts';
import { type Call, calledName, children, type Expr, keywordValue } from '../../../../elixir/ir';
import { isOneOf } from '../../../../text/one-of';
import { usesEctoRepo } from '../repo-functions';
import { definitionCalled, type EditScope } from './scope';

const maxHops = 12;
const rowReturningPattern = /^(?:(?:get|get_by|one|reload)!?|all|all_by|preload|insert!|update!)$/;
/** Functions that return elements of their first argument, with the arities at which they take no default value. */
const elementPickingPattern =
  /^(?:Kernel\.hd\/1|List\.(?:first|last)\/1|Enum\.(?:(?:find|at|filter|reject|take|drop|min_by|max_by)\/2|sort_by\/[23]))$/;

export const isUnconstrainedWrite = (scene: EditScope, file: FileFacts, e: Expr): boolean =>
  e.kind === 'call' &&
  isOneOf(e.name, 'insert', 'update', 'delete', 'insert_or_update') &&
  isEctoFunction(scene, e) &&
  // This option returns an error for a stale row, after which a write with associations rolls back.
  !keywordValue(e.args[1], 'stale_error_field') &&
  ((e.name === 'delete' && isMatchedAsRow(file, e.args[0])) || isUnconstrained(scene, file, e.args[0], maxHops));

/** Whether Ecto defines the called function. A hand-written `UserRepo`, or an override in a repo, can add constraints. */
const isEctoFunction = (scene: EditScope, call: Call): boolean => !definitionCalled(scene, call) && usesEctoRepo(scene, call.module);

/** Whether a value consists only of loaded rows, literals and plain changes to those. False if its origin is unknown. */
function isUnconstrained(scene: EditScope, file: FileFacts, e: Expr | undefined, hops: number): boolean {
  if (!e || hops === 0) return false;
  const holdsFor = (parts: readonly Expr[], home = file) => parts.every((part) => isUnconstrained(scene, home, part, hops - 1));
  if (isOneOf(e.kind, 'atom', 'alias', 'integer', 'float', 'string')) return true;
  if (isOneOf(e.kind, 'map', 'list', 'tuple', 'pair', 'field', 'binary')) return holdsFor(children(e));
  if (e.kind === 'variable') {
    const source = bindingOf(file, e)?.source;
    return (source?.from === 'value' || source?.from === 'element') && holdsFor([source.expr]);
  }
  if (e.kind === 'call') {
    if (isEctoFunction(scene, e)) return rowReturningPattern.test(e.name);
    const callee = definitionCalled(scene, e);
    if (callee) return holdsFor(bodiesOf(callee.def), callee.file);
  }
  // A `with` that has no `else` also returns the value of a step that does not match.
  if (e.kind === 'with' && e.otherwise.length === 0) return false;
  const parts = e.kind === 'call' ? argumentsKeptBy(e) : branchEndsOf(e);
  return parts !== undefined && holdsFor(parts);
}

/** The arguments from which a library function's result can get a constraint. Undefined for an unknown function. */
function argumentsKeptBy(call: Call): readonly Expr[] | undefined {
  const name = calledName(call);
  if (/^Ecto\.Changeset\.(?:change|put_change)$/.test(name)) return call.args;
  const keepsFirst = /^Ecto\.Changeset\.(?:cast|validate_\w+)$/.test(name) || elementPickingPattern.test(`${name}/${call.args.length}`);
  return keepsFirst ? call.args.slice(0, 1) : undefined;
}

/** Whether a variable is bound by `%Schema{} = variable`, and so is no changeset. */
function isMatchedAsRow(file: FileFacts, e: Expr | undefined): boolean {
  const binding = bindingOf(file, e);
  const match = binding && parentOf(file, binding.at);
  return (
    match?.kind === 'match' &&
    [match.pattern, match.value].some(
      (side) => side.kind === 'map' && side.struct?.kind === 'alias' && side.struct.name !== 'Ecto.Changeset',
    )
  );
}
