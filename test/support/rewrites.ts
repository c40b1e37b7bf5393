/** Refactorings that preserve a program's behaviour, and therefore its bugs. Each kind has several variants. */
import { patternIds } from '../../core/analysis/summaries/field-writes';
import { resultsOf } from '../../core/analysis/values/data-flow';
import { ancestorsOf, type FileFacts, type FunctionClause, functionClauseOf, isInGuard, textOf } from '../../core/elixir/facts';
import { type Call, calledName, descendants, type Expr, statementsOf, tagOf, tupleItems } from '../../core/elixir/ir';
import { libraryFunctionOf } from '../../core/libraries/functions';
import type { Finding, Rule } from '../../core/lint/rule';
import { isOneOf } from '../../core/text/one-of';
import { applyEdits, overlaps, type TextEdit } from '../../core/text/positions';

/** The library call in a rule's case that a rewrite is applied to. */
export interface Target {
  readonly file: FileFacts;
  readonly call: Call;
  readonly owner: FunctionClause;
}

/** Returns the edits and any new files (`added`), or undefined if the rewrite does not apply to the target. */
export type Rewrite = (target: Target) => { edits: readonly TextEdit[]; added?: Record<string, string> } | undefined;

/** Returns the calls that can be rewritten: first those that findings point at, then those that trigger the rule. */
export function targetsOf(rule: Rule, file: FileFacts, findings: readonly Finding[]): readonly Target[] {
  const triggers = (rule.triggers.calls ?? []).map((name) => name.replace(/\/\d+$/, ''));
  const isTrigger = (call: Call) => triggers.includes(calledName(call)) || triggers.includes(`${call.module}.*`);
  const marked = findings.flatMap(({ range, related = [] }) => [range, ...related.flatMap((each) => (each.path ? [] : each.range))]);
  const weightOf = ({ call }: Target) => 2 * Number(marked.some((range) => overlaps(range, call.callee))) + Number(isTrigger(call));
  const targets = file.byId.flatMap((call): Target[] => {
    const owner = functionClauseOf(file, call);
    if (call.kind !== 'call' || !owner || !isOneOf(owner.def.kind, 'def', 'defp') || call.range.start < owner.clause.body.range.start)
      return [];
    if (!call.module || call.local || call.blocks || call.applied || !call.parens || /^(?:Logger|Ecto\.Query)/.test(call.module)) return [];
    if (file.modules.some(({ name }) => name === call.module) || isInGuard(file, call) || patternIds(file).has(call.id)) return [];
    const isInCapture = [...ancestorsOf(file, call)].some((e) => e.kind === 'fn' && e.capture);
    return !isInCapture && (isTrigger(call) || libraryFunctionOf(call)) ? [{ file, call, owner }] : [];
  });
  return targets.filter((target) => findings.length === 0 || weightOf(target) > 0).sort((a, b) => weightOf(b) - weightOf(a));
}

const insert = (at: number, newText: string): TextEdit => ({ range: { start: at, end: at }, newText });

/** Whether the target is inside a `defmodule`. Many cases consist of bare functions. */
const hasModule = ({ file, owner }: Target): boolean => textOf(file, owner.def.module.range).startsWith('defmodule');

const insertAtModuleStart = (target: Target, code: string): TextEdit =>
  insert(hasModule(target) ? target.file.text.indexOf('\n', target.owner.def.module.nameRange.end) + 1 : 0, `  ${code}\n`);

const insertAtModuleEnd = (target: Target, code: string): TextEdit =>
  insert(hasModule(target) ? target.owner.def.module.range.end - 'end'.length : target.file.text.length, `\n  ${code}\n`);

const isLiteral = (e: Expr): boolean =>
  [...descendants(e)].every(({ kind }) =>
    isOneOf(kind, 'atom', 'alias', 'integer', 'float', 'string', 'charlist', 'list', 'tuple', 'pair', 'map'),
  );

/** Returns an expression's source so that it can be moved: bare keyword lists get brackets, and aliases in literals are expanded. */
function movableSource(file: FileFacts, e: Expr): string {
  const aliases = isLiteral(e) ? [...descendants(e)].flatMap((part) => (part.kind === 'alias' && part.name !== '' ? [part] : [])) : [];
  const edits = aliases.map(({ range, name }) => ({
    range: { start: range.start - e.range.start, end: range.end - e.range.start },
    newText: name,
  }));
  const text = applyEdits(textOf(file, e.range), edits);
  return e.kind === 'list' && e.bare ? `[${text}]` : text;
}

/**
 * Returns the code fragments for extracting the call into a function `step`. With `keepsLiterals`, literal arguments move into that
 * function instead of becoming parameters.
 */
function extractCall({ file, call }: Target, keepsLiterals: boolean) {
  const args = call.args.map((arg, at) => {
    const isPiped = call.piped && at === 0;
    if (keepsLiterals && !isPiped && isLiteral(arg)) return { inside: movableSource(file, arg) };
    return { inside: `arg${at}`, parameter: `arg${at}`, given: isPiped ? undefined : movableSource(file, arg) };
  });
  const inside = args.map((arg) => arg.inside);
  return {
    callAs: (name: string): TextEdit => ({
      range: { start: call.callee.start, end: call.range.end },
      newText: `${name}(${args.flatMap(({ given }) => given ?? []).join(', ')})`,
    }),
    head: `step(${args.flatMap(({ parameter }) => parameter ?? []).join(', ')})`,
    body: `${calledName(call)}(${inside.join(', ')})`,
    piped: inside.length > 0 ? `${inside[0]} |> ${calledName(call)}(${inside.slice(1).join(', ')})` : `${calledName(call)}()`,
  };
}

type ExtractedCall = ReturnType<typeof extractCall>;

const moveToPrivateFunction =
  (keepsLiterals: boolean, define: (made: ExtractedCall) => string): Rewrite =>
  (target) => {
    const made = extractCall(target, keepsLiterals);
    return { edits: [made.callAs('step'), insertAtModuleEnd(target, define(made))] };
  };

const moduleOf = (name: string, code: string) => ({
  [`lib/extra/${name.toLowerCase()}.ex`]: `defmodule Extra.${name} do\n  ${code}\nend\n`,
});

const moveToOtherModule =
  (keepsLiterals: boolean, name: string, directive?: string): Rewrite =>
  (target) => {
    const { callAs, head, body } = extractCall(target, keepsLiterals);
    const front = name.includes('Front') ? moduleOf('Front', `defdelegate ${head}, to: Extra.Steps`) : {};
    return {
      edits: [...(directive ? [insertAtModuleStart(target, directive)] : []), callAs(name)],
      added: { ...moduleOf('Steps', `def ${head}, do: ${body}`), ...front },
    };
  };

/** Returns the call's literal arguments, such as a table name, a timeout or options. */
const literalsOf = ({ call }: Target): readonly Expr[] => call.args.filter((arg, at) => !(call.piped && at === 0) && isLiteral(arg));

const moveToAttribute =
  (which: number, define: (value: string) => string): Rewrite =>
  (target) => {
    const value = literalsOf(target).at(which);
    return (
      value && {
        edits: [insertAtModuleStart(target, define(movableSource(target.file, value))), { range: value.range, newText: '@given' }],
      }
    );
  };

const moveToDefaultArgument =
  (which: number): Rewrite =>
  (target) => {
    const { file, call, owner } = target;
    const { def, clause, nameRange } = owner;
    const value = literalsOf(target).at(which) ?? (call.args.length === 0 ? call : undefined);
    const isTaken = def.module.functions.some((other) => other !== def && other.name === def.name);
    const isCallback = def.callback !== undefined || /^(?:handle_|init$|start$|mount$)/.test(def.name) || file.text.includes('@impl');
    if (!value || def.clauses.length > 1 || owner.defaults.size > 0 || isTaken || isCallback) return undefined;
    const parameter = `given \\\\ ${movableSource(file, value)}`;
    const [last, hasParentheses] = [clause.patterns.at(-1), file.text[nameRange.end] === '('];
    const head = last
      ? insert(last.range.end, `, ${parameter}`)
      : insert(nameRange.end + Number(hasParentheses), hasParentheses ? parameter : `(${parameter})`);
    return { edits: [head, { range: value.range, newText: 'given' }] };
  };

/** Moves a literal argument into the GenServer state: `init/1` stores it, and the callback reads it. */
const moveToState =
  (stored: (value: string) => string, read: (state: string) => string): Rewrite =>
  (target) => {
    const { file, owner } = target;
    const last = /^handle_(?:call|cast|info|continue)$/.test(owner.def.name) ? owner.clause.patterns.at(-1) : undefined;
    const [value, state] = [literalsOf(target).at(-1), last?.kind === 'match' ? last.value : last];
    if (!value || state?.kind !== 'variable' || state.name === 'socket') return undefined;
    const field = stored(movableSource(file, value));
    const init = owner.def.module.functions.find(({ name }) => name === 'init');
    const initial = init?.clauses
      .flatMap(({ clause }) => resultsOf(clause.body))
      .map((e) => (tagOf(e) === 'ok' ? tupleItems(e)[1] : undefined));
    const stores = initial?.map((e) => {
      if (e?.kind === 'map' && !e.struct && !e.base)
        return insert(e.range.start + '%{'.length, `given: ${field}${e.pairs.length > 0 ? ', ' : ''}`);
      return e?.kind === 'variable' ? { range: e.range, newText: `Map.put(${e.name}, :given, ${field})` } : undefined;
    }) ?? [insertAtModuleEnd(target, `def init(_), do: {:ok, %{given: ${field}}}`)];
    if (!stores.every((edit) => edit !== undefined)) return undefined;
    const name = state.name.startsWith('_') ? 'state' : state.name;
    return { edits: [...stores, { range: state.range, newText: name }, { range: value.range, newText: read(name) }] };
  };

const withStatement =
  (code: string): Rewrite =>
  ({ owner }) => {
    const { body } = owner.clause;
    const first = statementsOf(body.kind === 'try' ? body.body : body)[0];
    return owner.oneLine || !first ? undefined : { edits: [insert(first.range.start, `${code}\n`)] };
  };

const withFunction =
  (code: string): Rewrite =>
  (target) => ({ edits: [insertAtModuleEnd(target, code)] });

export const rewrites = {
  'the call in a private function': [
    moveToPrivateFunction(true, ({ head, body }) => `defp ${head}, do: ${body}`),
    moveToPrivateFunction(false, ({ head, piped }) => `defp ${head} do\n${piped}\nend`),
    moveToPrivateFunction(true, ({ head, body }) => `defp ${head} do\nresult = ${body}\nLogger.debug(inspect(result))\nresult\nend`),
  ],
  'the call in a function of another module': [
    moveToOtherModule(true, 'Extra.Steps.step'),
    moveToOtherModule(false, 'Steps.step', 'alias Extra.Steps'),
    moveToOtherModule(true, 'Extra.Front.step'),
    moveToOtherModule(true, 'step', 'import Extra.Steps'),
  ],
  'the value in a module attribute': [
    moveToAttribute(-1, (value) => `@given ${value}`),
    moveToAttribute(0, (value) => `@base ${value}\n  @given @base`),
  ],
  'the value as a default argument': [moveToDefaultArgument(-1), moveToDefaultArgument(0)],
  'the value in a field of the state': [
    moveToState(String, (state) => `${state}.given`),
    moveToState(
      (value) => `%{inner: ${value}}`,
      (state) => `${state}.given.inner`,
    ),
    moveToState(String, (state) => `Map.fetch!(${state}, :given)`),
  ],
  'an unrelated query, log line or variable': [
    withFunction('def notes, do: Extra.Repo.all(Extra.Note)'),
    withStatement('Logger.info("no quorum, lock or lease; will retry")'),
    withStatement('_notes = Extra.Repo.all(Extra.Note)'),
    withStatement('lock_timeout = 5\nLogger.debug(inspect(lock_timeout))'),
    withFunction('def label(quorum, lease), do: inspect({quorum, lease})'),
  ],
} satisfies Record<string, readonly Rewrite[]>;
