/** The condition under which the code reaches a piece of discovery configuration, for display. */

import { callPathsTo, sameFileUses } from '../../analysis/solver/call-paths';
import { isTestOrScript } from '../../analysis/sources/file-role';
import { conjunctsOf } from '../../analysis/values/control-dependence';
import { definitionOf, directDefinitionsOf } from '../../analysis/values/data-flow';
import { evaluate } from '../../analysis/values/evaluation/evaluate';
import { envVariableReadBy, textOf as literalOf, type UnknownValue } from '../../analysis/values/evaluation/value';
import { ancestorPairsOf, collect, type FileFacts, functionClauseOf, textOf } from '../../elixir/facts';
import { type Call, descendants, type Expr, hasPart, isAlias, isAtom, isVariable, stringValue, tupleItems } from '../../elixir/ir';
import { supervisor } from '../../libraries/libcluster';
import { backtickedName } from '../../text/markdown';
import { isOneOf } from '../../text/one-of';
import { environmentBit, environmentsAt } from '../environment';

export interface DiscoveryCondition {
  /** A phrase for messages, such as "it runs only if `enabled?` is true". */
  readonly text: string;
  /** The source of the expression that must be truthy, under `if`, `and` or `&&`. */
  readonly truthy?: string;
  /** Whether the code is in an `else` or an `unless`, or its condition has a `!=`. */
  readonly mayBeNegated?: true;
  /**
   * The environment variable that the condition reads. `isCompared` means that it is compared with a string literal, so its value is
   * assumed safe to display. `accepts` has the strings for which the condition tests.
   */
  readonly variable?: {
    readonly name: string;
    readonly fallback?: string;
    readonly isCompared: boolean;
    readonly accepts: readonly string[];
  };
}

/** A test of an environment variable. Without `accepts`, any value passes. */
export interface Switch {
  readonly name: string;
  readonly accepts?: readonly string[];
}

/** A value with more uses than this counts as unconditional. */
const maxUses = 20;

/**
 * Returns the innermost condition around the expression, or the one condition shared by all uses of the variable or private function that
 * contains it. Ignores conditions on the Mix environment, and those that only check that the variable `given` is non-empty.
 */
export function conditionIncludingUses(file: FileFacts, e: Expr, given?: Expr): DiscoveryCondition | undefined {
  const callers = (site: Expr) => [sameFileUses(file).callers(site)].find((uses) => uses.length <= maxUses) ?? [];
  const ways = [...callPathsTo([e], { callers, stopAt: (use) => conditionAround(file, use, given) && true, limits: { hops: 3 } })];
  const [first, ...others] = ways.flatMap(({ site, end }) => (end ? [conditionAround(file, site, given)] : []));
  // Uses under different conditions may together cover every case, so they count as unconditional.
  return others.every((each) => each?.text === first?.text) ? first : undefined;
}

function conditionAround(file: FileFacts, e: Expr, given?: Expr): DiscoveryCondition | undefined {
  for (const [parent, child] of ancestorPairsOf(file, e)) {
    const found = environmentsAt(file, child) === environmentsAt(file, parent) ? describeBranch(file, parent, child) : undefined;
    if (found && !(given && isPresenceCheck(file, given, parent, child))) return found;
  }
  const def = functionClauseOf(file, e)?.def;
  return def && def.clauses.length > 1 ? { text: `it runs only in one clause of ${backtickedName(def.name)}` } : undefined;
}

/** Whether the branch only checks that the setting held in the variable `given` is configured. */
function isPresenceCheck(file: FileFacts, given: Expr, parent: Expr, child: Expr): boolean {
  const value = evaluate(file, parent.kind === 'case' ? parent.subject : given);
  if (given.kind !== 'variable' || value.kind !== 'unknown' || value.source?.kind !== 'configuration') return false;
  if (parent.kind === 'if') return truthWhenPresent(given.name, parent.condition) === (child === parent.consequent);
  if (parent.kind === 'binary') return truthWhenPresent(given.name, parent.left) === true;
  if (parent.kind !== 'case' || child.kind !== 'clause' || (child.guard && !truthWhenPresent(given.name, child.guard))) return false;
  const [pattern] = child.patterns;
  return (
    pattern?.kind === 'variable' &&
    [parent.subject, pattern].some((e) => isVariable(e, given.name)) &&
    parent.clauses.slice(0, parent.clauses.indexOf(child)).every(({ patterns }) => patterns.every(isPlaceholder))
  );
}

const isComputedStrategy = (e: Expr): boolean => e.kind === 'pair' && isAtom(e.key, 'strategy') && !isOneOf(e.value.kind, 'atom', 'alias');

const comparesWithString = (e: Expr): boolean =>
  e.kind === 'binary' && /^[=!]==?$/.test(e.operator) && e.right.kind === 'string' && stringValue(e.right) !== '';

/** Returns the strings on the right of `==` or `in`. */
function stringsAcceptedBy(file: FileFacts, e: Expr): readonly string[] {
  const right = e.kind === 'binary' && /^(?:===?|in)$/.test(e.operator) ? evaluate(file, e.right) : undefined;
  return (right?.kind === 'list' ? right.items : [right]).flatMap((each) => (each?.kind === 'text' ? (literalOf(each) ?? []) : []));
}

/** Returns the switches that select the expression in production. Undefined if there are none, or if anything else has a say. */
export function switchesAround(file: FileFacts, e: Expr): readonly Switch[] | undefined {
  const switchOn = (read: Expr, accepts?: readonly string[]): Switch | undefined => {
    const call = definitionOf(file, read);
    const name =
      call.kind === 'call' && call.module === 'System' && isOneOf(call.name, 'get_env', 'fetch_env!') && stringValue(call.args[0]);
    return name ? { name, ...(accepts && { accepts }) } : undefined;
  };
  const switches = [...ancestorPairsOf(file, e)].flatMap(([parent, child]) => {
    if (!describeBranch(file, parent, child)) return [];
    if (parent.kind === 'case' && child.kind === 'clause' && !child.guard)
      return switchOn(
        parent.subject,
        child.patterns.flatMap((pattern) => stringValue(pattern) ?? []),
      );
    if (parent.kind !== 'if') return undefined;
    return conjunctsOf(parent.condition, child === parent.consequent).flatMap(([part, holds]) => {
      const test = definitionOf(file, part);
      if (test.kind === 'binary' && test.left.kind === 'call' && test.left.name === 'config_env') return [];
      return !holds ? undefined : test.kind === 'binary' ? switchOn(test.left, stringsAcceptedBy(file, test)) : switchOn(test);
    });
  });
  const isInOneClause = (functionClauseOf(file, e)?.def.clauses.length ?? 0) > 1;
  return switches.length > 0 && !isInOneClause && switches.every((each) => each !== undefined) ? switches : undefined;
}

function describeBranch(file: FileFacts, parent: Expr, child: Expr): DiscoveryCondition | undefined {
  const shown = ({ range }: Expr): string => {
    const source = textOf(file, range).replace(/\s+/g, ' ');
    return backtickedName(source.length > 100 ? `${source.slice(0, 100)}…` : source);
  };
  const only = (text: string, subject?: Expr, isCompared = false, accepts: readonly string[] = []): DiscoveryCondition => {
    const variable = subject && envVariableIn(file, subject);
    const isOpen = hasPart(parent, isComputedStrategy);
    return {
      text: `it runs only if ${text}${isOpen ? ', and another branch chooses the strategy at run time' : ''}`,
      ...(variable && { variable: { ...variable, isCompared, accepts } }),
      ...(subject && hasPart(subject, (part) => part.kind === 'binary' && part.operator.startsWith('!=')) && { mayBeNegated: true }),
    };
  };
  if (parent.kind === 'if' && child !== parent.condition) {
    const holds = parent.unless ? undefined : child === parent.consequent;
    const text =
      holds === undefined ? `${shown(parent.condition)} selects it` : `${shown(parent.condition)} ${holds ? 'is true' : 'is false'}`;
    const accepts = [...descendants(parent.condition)].flatMap((part) => stringsAcceptedBy(file, part));
    const condition = only(text, parent.condition, hasPart(parent.condition, comparesWithString), accepts);
    return { ...condition, ...(holds ? { truthy: textOf(file, parent.condition.range) } : { mayBeNegated: true }) };
  }
  if (parent.kind === 'binary' && child === parent.right && /^(?:&&|and)$/.test(parent.operator))
    return { ...only(`${shown(parent.left)} is true`, parent.left), truthy: textOf(file, parent.left.range) };
  if (parent.kind === 'call' && /^(?:filter|reject)$/.test(parent.name) && child === parent.args[0] && !dropsOnlyNil(parent))
    return only('a filter in the code keeps it');
  const pattern = child.kind === 'clause' ? child.patterns[0] : undefined;
  if (!pattern) return undefined;
  if (parent.kind === 'cond') return only(`its branch of a \`cond\` is taken: ${shown(pattern)}`, pattern);
  if (parent.kind === 'fn' && parent.clauses.length > 1) return only(`a value matches ${shown(pattern)}`);
  if (parent.kind !== 'case') return undefined;
  const text =
    pattern.kind === 'variable'
      ? `no earlier clause matches ${shown(parent.subject)}`
      : `${shown(parent.subject)} matches ${shown(pattern)}`;
  return only(text, parent.subject, pattern.kind === 'string', [stringValue(pattern) ?? []].flat());
}

/**
 * Whether a filter removes only placeholders, like `Enum.filter(& &1)` or `Enum.reject(&is_nil/1)`, and so keeps every child spec and
 * topology.
 */
function dropsOnlyNil({ name, args: [, test] }: Call): boolean {
  const keeps = name === 'filter';
  if (test?.kind === 'capture') return test.name === (keeps ? 'identity' : 'is_nil');
  if (test?.kind !== 'fn' || !/^(?:filter|reject)$/.test(name)) return false;
  const clause = test.clauses.find(({ patterns: [pattern] }) => !pattern || !isPlaceholder(pattern));
  const [parameter] = clause?.patterns ?? [];
  if (!clause || clause.guard || (parameter && parameter.kind !== 'variable')) return false;
  return truthWhenPresent(parameter?.name ?? '&1', clause.body) === keeps;
}

/** Whether the expression is a placeholder for an omitted child: `nil`, `false`, another atom or `[]`. */
const isPlaceholder = (e: Expr): boolean => e.kind === 'atom' || (e.kind === 'list' && e.items.length === 0);

const resultsWhenPresent = new Map(Object.entries({ is_nil: false, 'empty?': false, 'any?': true, is_list: true, length: true }));

/** Evaluates a condition, assuming that the variable is not a placeholder. Returns undefined if that does not decide it. */
function truthWhenPresent(variable: string, e: Expr): boolean | undefined {
  const isItem = (each: Expr | undefined): boolean => isVariable(each, variable);
  const [only, other] = e.kind === 'block' ? e.body : [];
  if (only && !other) return truthWhenPresent(variable, only);
  if (e.kind === 'atom') return !/^(?:nil|false)$/.test(e.value);
  if (e.kind === 'call' && e.module === 'Code') return isAlias(e.args[0], supervisor) || undefined;
  if (e.kind === 'call') return e.args.length === 1 && isItem(e.args[0]) ? resultsWhenPresent.get(e.name) : undefined;
  if (e.kind === 'unary' && /^(?:!|not)$/.test(e.operator)) {
    const inner = truthWhenPresent(variable, e.operand);
    return inner === undefined ? undefined : !inner;
  }
  if (e.kind !== 'binary') return isItem(e) || undefined;
  if (/^(?:&&|and|\|\||or)$/.test(e.operator)) {
    const left = truthWhenPresent(variable, e.left);
    return left === truthWhenPresent(variable, e.right) ? left : undefined;
  }
  if (e.operator === '>' && e.right.kind === 'integer' && e.right.value === 0) return truthWhenPresent(variable, e.left);
  const compared = isItem(e.left) ? e.right : isItem(e.right) ? e.left : undefined;
  if (/^[!=]==?$/.test(e.operator)) return compared && isPlaceholder(compared) ? e.operator.startsWith('!') : undefined;
  const isAmongPlaceholders = /^(?:not )?in$/.test(e.operator) && compared?.kind === 'list' && compared.items.every(isPlaceholder);
  return isAmongPlaceholders ? e.operator !== 'in' : undefined;
}

function envVariableIn(file: FileFacts, subject: Expr): { readonly name: string; readonly fallback?: string } | undefined {
  const parts = [subject, ...directDefinitionsOf(file, subject)].flatMap((e) => [e, ...descendants(e)]);
  const values = parts.map((e) => evaluate(file, e)).filter((each): each is UnknownValue => envVariableReadBy(each) !== undefined);
  const value = values.find(({ fallback }) => fallback) ?? values[0];
  const [name, fallback] = [envVariableReadBy(value), literalOf(value?.fallback)];
  return name === undefined ? undefined : { name, ...(fallback !== undefined && { fallback }) };
}

/** For each child spec of libcluster's supervisor, the condition under which it starts a configured topology. */
export const startConditionsIn = (file: FileFacts): readonly { readonly condition?: DiscoveryCondition }[] =>
  collect(file.exprs, (e) => {
    const [module, argument] = tupleItems(e);
    if (!isAlias(module, supervisor) || isTestOrScript(file.path)) return [];
    if (!(environmentsAt(file, e) & environmentBit('prod'))) return [];
    const first = argument?.kind === 'list' ? argument.items[0] : undefined;
    const isFiltered = (first ? [first, ...directDefinitionsOf(file, first)] : []).some(
      (each) => each.kind === 'call' && /^(?:filter|reject|take|drop)$/.test(each.name) && !dropsOnlyNil(each),
    );
    const condition = isFiltered
      ? { text: `it runs only if a filter in ${backtickedName(file.path)} keeps it` }
      : conditionIncludingUses(file, e, first);
    return condition ? { condition } : {};
  });
