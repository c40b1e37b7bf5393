/** Resolves an argument to a literal, through an attribute, a variable, a default argument or a field of a server's state. */

import { type FileFacts, type FunctionDef, isProcess, moduleOf, textOf } from '../../elixir/facts';
import { children, type Expr, isAtom } from '../../elixir/ir';
import { countSteps } from '../../elixir/step-budget';
import { isOneOf } from '../../text/one-of';
import { fieldWritesIn } from '../summaries/field-writes';
import { bindingOf } from '../values/bindings';
import { areAllCallsKnown, argumentsPassedTo, capturesOf, directDefinitionsOf, localCallsOf } from '../values/data-flow';

/** Whether code in another file may pass any of the function's optional arguments. */
export type IsPassedElsewhere = (def: FunctionDef) => boolean;

/** Returns a parameter's default value if no caller passes any optional argument. Undefined for `nil`, `[]` and `%{}`. */
export function unpassedDefault(file: FileFacts, def: FunctionDef, index: number, elsewhere: IsPassedElsewhere): Expr | undefined {
  const value = def.defaults.get(index);
  // A supervisor passes the argument of `start_link/1`.
  if (!value || isEmptyPlaceholder(value) || def.callback || /^(?:start_link|child_spec)$/.test(def.name)) return undefined;
  const arities = [...localCallsOf(file, def).map(({ args }) => args.length), ...capturesOf(file, def).map(({ arity }) => arity)];
  return arities.some((arity) => arity > def.minArity) || (def.kind !== 'defp' && elsewhere(def)) ? undefined : value;
}

/** Returns the literal that `e` always equals, or undefined if the value can vary or is only known at run time. */
export function constantBehind(file: FileFacts, e: Expr, elsewhere: IsPassedElsewhere, hops = 4): Expr | undefined {
  countSteps();
  if (isLiteral(e)) return e;
  const source = bindingOf(file, e)?.source;
  const isParameter = source?.from === 'parameter' && source.path.length === 0;
  const isName = e.kind === 'attribute' || (e.kind === 'variable' && source?.from === 'value');
  const next = isParameter
    ? unpassedDefault(file, source.clause.def, source.index, elsewhere)
    : ((isName ? directDefinitionsOf(file, e)[0] : undefined) ?? onlyValueOfField(file, e));
  return next && hops > 0 ? constantBehind(file, next, elsewhere, hops - 1) : undefined;
}

/** Matches `nil`, `[]` and `%{}`. These are placeholders rather than constants: unseen code may fill them. */
const isEmptyPlaceholder = (e: Expr): boolean => isAtom(e, 'nil') || (isOneOf(e.kind, 'list', 'map') && children(e).length === 0);

function isLiteral(e: Expr, depth = 0): boolean {
  if (!isOneOf(e.kind, 'atom', 'alias', 'integer', 'float', 'string', 'charlist', 'list', 'tuple', 'pair', 'map'))
    return depth > 0 && e.kind === 'attribute';
  const parts = children(e);
  return depth < 6 && parts.length <= 20 && parts.every((part) => isLiteral(part, depth + 1));
}

/** Returns the value of the state field that `e` reads, if the server's module always writes the same one. */
function onlyValueOfField(file: FileFacts, e: Expr): Expr | undefined {
  const [module, field] = [moduleOf(file, e), statePathOf(file, e, 3)?.at(-1)];
  if (!module || field === undefined) return undefined;
  const [first, ...others] = fieldWritesIn(file, module, field);
  return !first || isEmptyPlaceholder(first) || others.some(({ range }) => textOf(file, range) !== textOf(file, first.range))
    ? undefined
    : first;
}

/** Returns the key path from a server's state to `e`: empty for the state itself, undefined if `e` is not part of the state. */
function statePathOf(file: FileFacts, e: Expr, hops: number): readonly string[] | undefined {
  countSteps();
  const below = (whole: Expr | undefined, keys: readonly (string | undefined)[], left = hops) => {
    const path = whole && keys.every((key) => key !== undefined) ? statePathOf(file, whole, left) : undefined;
    return path && [...path, ...(keys as readonly string[])];
  };
  const keyOf = (key: Expr | undefined) => (key?.kind === 'atom' ? key.value : undefined);
  if (e.kind === 'field') return below(e.subject, [e.name]);
  if (e.kind === 'access') return below(e.subject, [keyOf(e.key)]);
  if (e.kind === 'call') return e.module === 'Map' && /^(?:get|fetch!)$/.test(e.name) ? below(e.args[0], [keyOf(e.args[1])]) : undefined;
  if (e.kind === 'map') return below(e.base, []);
  const source = bindingOf(file, e)?.source;
  if (source?.from !== 'value' && source?.from !== 'parameter') return undefined;
  const keys = source.path.map((part) => (part.step === 'key' ? part.key : undefined));
  if (source.from === 'value') return hops > 0 ? below(source.expr, keys, hops - 1) : undefined;
  const { def } = source.clause;
  const isCallback = def.callback ? isProcess(def.module) : /^(?:init|handle_(?:call|cast|info|continue))$/.test(def.name);
  if (isCallback) return source.index === def.arity - 1 && !keys.includes(undefined) ? (keys as string[]) : undefined;
  const passed = hops > 0 && areAllCallsKnown(file, def) ? argumentsPassedTo(file, def, source.index).slice(0, 8) : [];
  const paths = passed.map((argument) => below(argument, keys, hops - 1));
  return paths.every((path) => path?.join() === paths[0]?.join()) ? paths[0] : undefined;
}
