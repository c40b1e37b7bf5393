import { bindingCreatedBy, bindingsUsedIn, boundTo } from '../../../analysis/values/bindings';
import { branchesOf, calledFunction } from '../../../analysis/values/data-flow';
import { statementConsistsOf, statementOf } from '../../../analysis/values/result-branches';
import { asOperand, fillTemplate, slot, slotsIn } from '../../../analysis/values/templates';
import { type FileFacts, parentOf, textOf } from '../../../elixir/facts';
import { calledName, children, containsKind, descendants, type Expr, isAtom, onlyClauseOf, statementsOf } from '../../../elixir/ir';
import { withBlankComments } from '../../../elixir/tokens';
import { replace } from '../../../lint/edits/basic';
import { assignmentCode, codeOf, codeRangeOf, commentLinesIn, replaceCode } from '../../../lint/edits/code';
import type { DeferredTail } from '../../../lint/edits/deferred';
import { isOneOf } from '../../../text/one-of';
import { contains, type TextEdit } from '../../../text/positions';
import type { StateAccess } from './state-requests';

/** Fills the slots of a request's template with the call's arguments and `reply`. */
export function fillRequestTemplate(
  { given }: StateAccess,
  template: string,
  render: (e: Expr) => string,
  reply?: string,
): string | undefined {
  return fillTemplate(template, (name) => {
    const value = name === 'reply' ? reply : given[+name];
    return typeof value === 'object' ? render(value) : value;
  });
}

/** The variable names used in the generated callback. */
export interface CallbackScope {
  readonly state: string;
  readonly from: string;
  fresh(wanted: string): string;
}

export function createCallbackScope(taken: Set<string>, state: string | undefined, isStateTaken = false): CallbackScope {
  const fresh = (wanted: string): string => {
    let name = wanted;
    for (let count = 1; taken.has(name); count++) name = count === 1 ? `new_${wanted}` : `${wanted}${count}`;
    taken.add(name);
    return name;
  };
  return { state: isStateTaken && state ? state : fresh(state && !taken.has(state) ? state : 'state'), from: fresh('from'), fresh };
}

interface HandlerCode {
  readonly before: readonly string[];
  readonly reply: string;
  readonly state: string;
}

/** Returns the code that the process runs for a request. A non-trivial argument that is used twice is first bound to a variable. */
export function handlerCodeOf(request: StateAccess, render: (e: Expr) => string, scope: CallbackScope): HandlerCode | undefined {
  const { handling, args = request.given.map((_, at) => slot(at)) } = request;
  const templates = [...handling.before, handling.reply, handling.state ?? ''];
  const uses = templates.flatMap(slotsIn);
  const before: string[] = [];
  const values = new Map<string, string | undefined>([['from', scope.from]]);
  for (const [at, arg] of args.map((each) => fillRequestTemplate(request, each, render)).entries()) {
    const isRepeated = arg && /[( ]/.test(arg) && (uses.filter((name) => name === `${at}`).length > 1 || arg.includes('\n'));
    const name = isRepeated ? scope.fresh(handling.names?.[at] ?? 'value') : arg;
    if (isRepeated && name) before.push(assignmentCode(name, arg));
    values.set(`${at}`, name);
  }
  for (const name of new Set(uses)) {
    if (name.startsWith('state')) values.set(name, name.replace('state', scope.state));
    else if (name.startsWith('='))
      values.set(name, handling.state && name === `=${handling.stateName}` ? scope.state : scope.fresh(name.slice(1)));
  }
  const codes = templates.map((each) => fillTemplate(each, (name) => values.get(name)));
  const [reply, state] = codes.slice(-2);
  if (reply === undefined || codes.includes(undefined)) return undefined;
  return { before: [...before, ...codes.slice(0, -2).flatMap((each) => each ?? [])], reply, state: state || scope.state };
}

export const replyTupleCode = (kind: StateAccess['kind'], reply: string, state: string): string =>
  kind === 'Agent' ? `{${reply}, ${state}}` : `{:reply, ${reply}, ${state}}`;

export const mentionsVariable = (code: string, word: string): boolean =>
  new RegExp(String.raw`(?<![\w.:@])${word.replace('?', '\\?')}(?![\w?!:(])`).test(withBlankComments(code));

interface MovedSection {
  readonly file: FileFacts;
  readonly requests: readonly StateAccess[];
  readonly writes: ReadonlySet<Expr>;
  readonly tails: readonly DeferredTail[];
  /** Code for the section's variables that later code needs. If set, it becomes the reply. */
  readonly exports: string | undefined;
  /** The section's module, if the code may move to another module. */
  readonly from?: string;
  /** The module attributes that the section uses, keyed by the variable that will carry each value. */
  readonly attributes?: Map<string, string>;
}

/** A marker in generated code for a part that cannot be translated. Code that contains it is discarded. */
export const untranslatableMarker = '\0';

/** Returns the edits that keep an alias, attribute or call valid when `e` moves to the module `to`. */
function requalifyEdits({ file, from, attributes }: MovedSection, e: Expr, to: string): readonly TextEdit[] {
  if (!from || from === to) return [];
  if (e.kind === 'alias') return [replace(e.range, e.name)];
  if (e.kind === 'capture') return [replace(e.range, untranslatableMarker)];
  if (e.kind === 'attribute') {
    attributes?.set(e.name, `@${e.name}`);
    return [replace(e.range, e.name)];
  }
  if (e.kind !== 'call' || e.receiver || (e.local && e.module === 'Kernel')) return [];
  return [
    replace(e.callee, calledFunction(file, e)?.kind === 'defp' ? untranslatableMarker : e.module === to ? e.name : `${e.module}.${e.name}`),
  ];
}

export const codeForModule = (moving: MovedSection, e: Expr, to: string): string =>
  codeOf(
    moving.file,
    e.range,
    [...descendants(e)].flatMap((part) => requalifyEdits(moving, part, to)),
  );

/** Rewrites the statements as a callback body: each request is replaced by its handler's code, and every exit also returns the state. */
export function callbackBodyOf(moving: MovedSection, all: readonly Expr[], write: StateAccess, isUpdate: boolean) {
  const { file, requests, writes, tails, exports } = moving;
  const variables = all.flatMap((e) => [...descendants(e)]).flatMap((e) => (e.kind === 'variable' && !isOfAgent(e) ? e : []));
  const names = variables.map(({ name }) => name);
  const [reads, next] = all;
  const reading =
    reads?.kind === 'match' && reads.pattern.kind === 'variable' && next ? requests.find(({ call }) => call === reads.value) : undefined;
  // If the first statement reads the whole state, as in `n = Agent.get(agent, & &1)`, reuse its variable as the state's name.
  const isWhole = reading?.handling.before.length === 0 && reading.handling.reply === slot('state') && reading.result === slot('reply');
  const named = isWhole && reads?.kind === 'match' && writes.size === 1 ? textOf(file, reads.pattern.range) : undefined;
  const isBoundOnce = variables.filter((e) => bindingCreatedBy(file, e)?.name === named).length === 1;
  const isNamed = named !== undefined && isBoundOnce && !write.handling.before[0];
  const scope = createCallbackScope(
    new Set(names),
    isNamed ? named : requests.map(({ handling }) => handling.stateName).find(Boolean),
    isNamed,
  );
  const replies: string[] = [];
  const hoisted = new Map<Expr, string[]>();

  function isOfAgent(variable: Expr): boolean {
    const at = (bindingCreatedBy(file, variable) ?? bindingsUsedIn(file, variable)[0])?.at;
    return at !== undefined && requests.some(({ call }) => contains(call.range, at.range));
  }
  const holdsWrite = (e: Expr): boolean => [...writes].some(({ range }) => contains(e.range, range));
  const render = (e: Expr): string => codeOf(file, e.range, editsIn(e));
  const storing = (state: string): readonly string[] => (state === scope.state ? [] : [assignmentCode(scope.state, state)]);
  function run(request: StateAccess): HandlerCode {
    const isPortable =
      request.front === request.home || ![request.result, ...(request.args ?? [])].some((each) => /@|(?<![\w.])[a-z_]\w*\(/.test(each));
    const done = isPortable && handlerCodeOf(request, render, scope);
    const isBare = slotsIn(request.result).some((name) => slot(name) === request.result);
    const reply = done && fillRequestTemplate(request, request.result, render, isBare ? done.reply : asOperand(done.reply));
    return done && reply ? { ...done, reply } : { before: [], reply: untranslatableMarker, state: untranslatableMarker };
  }
  /** Returns the edits that inline the requests in `e`, without turning it into a callback result. */
  function editsIn(e: Expr): readonly TextEdit[] {
    const request = requests.find(({ call }) => call === e);
    // In `value |> then(&set(key, &1))`, replace `&1` with `value`.
    const piped = boundTo(file, e);
    if (piped && writeOf(parentOf(file, piped))) return [replaceCode(file, e.range, render(piped))];
    if (!request) return [...requalifyEdits(moving, e, write.home), ...children(e).flatMap(editsIn)];
    const { before, reply, state } = run(request);
    const [statement, parent] = [statementOf(file, e), parentOf(file, e)];
    const changes = storing(state);
    const isFirst = statementConsistsOf(statement, e) || (parent === statement && parent.kind === 'case');
    const isKnown = !bindingsUsedIn(file, e).some(({ at }) => contains(statement.range, at.range) && !contains(e.range, at.range));
    if (changes[0] ? !isFirst || mentionsVariable(reply, scope.state) : before[0] && !(isFirst || isKnown))
      return [replace(e.range, untranslatableMarker)];
    const name = reply.includes('\n') && !statementConsistsOf(statement, e) ? scope.fresh('current') : undefined;
    if (name && !(isFirst || isKnown)) return [replace(e.range, untranslatableMarker)];
    hoisted.set(statement, [...(hoisted.get(statement) ?? []), ...before, ...changes, ...(name ? [assignmentCode(name, reply)] : [])]);
    if (name) return [replace(e.range, name)];
    const isOperand =
      isOneOf(parent?.kind, 'binary', 'unary', 'field', 'access') || (parent?.kind === 'call' && parent.piped && parent.args[0] === e);
    return [replaceCode(file, e.range, isOperand ? asOperand(reply) : reply)];
  }
  function replyWith(value: string, state = scope.state): string {
    replies.push(exports ?? value);
    return isUpdate ? state : replyTupleCode(write.kind, exports ?? value, state);
  }
  const lines = (statement: Expr, ...code: readonly string[]): string => [...(hoisted.get(statement) ?? []), ...code].join('\n');
  const writeOf = (e: Expr | undefined): StateAccess | undefined => {
    const value = e?.kind === 'match' && (isAtom(e.pattern, 'ok') || textOf(file, e.pattern.range) === '_') ? e.value : e;
    const call = value?.kind === 'call' && calledName(value) === 'Kernel.then' ? onlyClauseOf(value.args[1])?.body : value;
    return requests.find((each) => each.call === call && writes.has(each.call));
  };

  function returning(given: readonly Expr[]): string {
    const tail = tails.find(({ statements }) => given.includes(statements[0] as Expr));
    const statements = tail ? given.slice(0, given.indexOf(tail.statements[0] as Expr) + 1) : given;
    const [start, end] = [statements[0] as Expr, statements.at(-1) as Expr];
    const isLeaf = tail !== undefined || ![...descendants(end)].some((e) => requests.some(({ call }) => call === e));
    const closing = isLeaf && !(exports && containsKind(end, 'call')) ? writeOf(statements.at(-2)) : undefined;
    const leaf = (): string => tail?.marker ?? render(end);
    const last = closing ? (statements.at(-2) as Expr) : statementOf(file, end);
    const range = { start: last.range.start, end: (tail ?? end).range.end };
    const edits = statements.slice(0, closing ? -2 : -1).map((e) => replaceCode(file, e.range, continuing(e)));
    const ending = closing ?? (tail ? undefined : writeOf(end));
    let code: string;
    if (ending) {
      const { before, reply, state } = run(ending);
      const comments = closing ? commentLinesIn(file, { start: range.start, end: end.range.start }) : '';
      code = lines(last, ...before, comments + replyWith(closing ? leaf() : reply, state));
    } else if (!tail && holdsWrite(end)) code = lines(last, branching(end));
    else code = lines(last, exports && containsKind(end, 'call') ? `${leaf()}\n${replyWith('')}` : replyWith(leaf()));
    return codeOf(file, { start: Math.min(start.range.start, range.start), end: range.end }, [...edits, replaceCode(file, range, code)]);
  }

  function continuing(e: Expr): string {
    const request = writeOf(e);
    if (!request) return holdsWrite(e) && !(e.kind === 'match' && writes.has(e.value)) ? untranslatableMarker : lines(e, render(e));
    const { before, state } = run(request);
    return isNamed ? untranslatableMarker : lines(e, ...before, ...storing(state));
  }

  function branching(e: Expr): string {
    const branches = branchesOf(e);
    if (branches.some((branch) => statementsOf(branch).length === 0)) return untranslatableMarker;
    const heads = [...children(e)].flatMap((part) =>
      part.kind === 'clause' ? [...part.patterns, ...(part.guard ? [part.guard] : [])] : branches.includes(part) ? [] : [part],
    );
    // In a `with`, a write is supported only as the last `<-` step: `:ok <- set(…)`.
    const step = e.kind === 'with' ? e.steps.filter(({ kind }) => kind === 'arrow').at(-1) : undefined;
    const stepping = step?.kind === 'arrow' && isAtom(step.pattern, 'ok') ? writeOf(step.value) : undefined;
    const done = stepping && run(stepping);
    const edits = [
      ...heads.flatMap((part) =>
        part === step && done
          ? replace(
              part.range,
              done.reply === ':ok' && !done.before[0] && !isNamed ? `${scope.state} = ${done.state}` : untranslatableMarker,
            )
          : editsIn(part),
      ),
      ...branches.map((branch) => replaceCode(file, codeRangeOf(branch), returning(statementsOf(branch)))),
    ];
    const code = branches[0] ? codeOf(file, e.range, edits) : untranslatableMarker;
    if (!((e.kind === 'if' && !branches[1]) || (e.kind === 'with' && !e.otherwise[0]))) return code;
    const otherwise = e.kind === 'if' ? replyWith('nil') : `other -> ${replyWith('other')}`;
    if (/\bend$/.test(textOf(file, e.range))) return code.replace(/end$/, () => `else\n  ${otherwise}\nend`);
    const keyword = /,\s+do:\s+/.exec(code);
    const [head, body] = keyword ? [code.slice(0, keyword.index), code.slice(keyword.index + keyword[0].length)] : ['', ''];
    return head && !body.startsWith('(') ? `${head} do\n  ${body}\nelse\n  ${otherwise}\nend` : untranslatableMarker;
  }

  const comments = isNamed && reads && next ? commentLinesIn(file, { start: reads.range.end, end: next.range.start }) : '';
  const body = (comments + returning(isNamed ? all.slice(1) : all))
    .replace(/^( *)\{:ok, (\w+)\} = \{:ok, (.*)\}$/gm, '$1$2 = $3')
    .replace(/\{:reply, (\w+), \w+\} = /g, (match, reply, _, whole) =>
      mentionsVariable(whole.replace(match, ''), reply) ? match : match.replace(`, ${reply},`, ', _,'),
    );
  return body.includes(untranslatableMarker) ? undefined : { body, scope, isUpdate, repliesOk: replies.every((each) => each === ':ok') };
}
