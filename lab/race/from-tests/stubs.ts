/**
 * Turns the recorded responses of mocks and fakes into stubs for a race file. A stub matches on arguments only as far as needed to choose a
 * response.
 */
import { existsSync, readFileSync } from 'node:fs';
import { effectTable } from '../../history/effects';
import { groupedBy } from './derived/samples';

/** One response of a mock, as `Netsplit.Record.Answers` logs it. All strings are Elixir source. */
export interface MockResponse {
  /** The mock, or the name of the `Req.Test` stub. */
  readonly owner: string | null;
  readonly function?: string;
  /** Defines a mock that is not compiled with the project. */
  readonly definition?: string | null;
  readonly isFake?: boolean;
  /** For an HTTP stub: the `conn` fields that identify the route. */
  readonly request?: string;
  /** A pattern for each argument, or `null` if there is no short one. For an HTTP request: the path and the query string. */
  readonly arguments: readonly (string | null)[];
  readonly answer: string | null;
}

/** A function of a hand-written fake, as `Netsplit.Record.Fakes` describes it. All strings are Elixir source. */
export interface FakeFunction {
  readonly owner: string;
  readonly function: string;
  readonly arity: number;
  /** The keyword list for `Netsplit.Fake.stub/4`. */
  readonly options: string | null;
  /** A successful result that the function returned in some test. */
  readonly usual: string | null;
  /** A capture of the function, or `null` if it is defined in a test file. */
  readonly capture: string | null;
  /** Whether recorded results are replayed. False for a pure, read-only function, which can simply be called again. */
  readonly isReplayed: boolean;
}

export function readMockResponses(file: string): readonly MockResponse[] {
  const lines = existsSync(file) ? readFileSync(file, 'utf8').split('\n') : [];
  return lines.filter((line) => line !== '').map((line) => JSON.parse(line));
}

/**
 * Returns the stubs for calls `a` and `b` as Elixir source, or `undefined` if a response cannot be printed as source. `effects` are the
 * failing run's table names, in which `provider:…` entries show which fakes were called.
 */
export function stubsSource(
  a: readonly MockResponse[],
  b: readonly MockResponse[],
  fakes: readonly FakeFunction[] = [],
  effects: readonly string[] = [],
): string | undefined {
  const all = [...a, ...b].filter(({ isFake }) => !isFake);
  const faked = fakeStubs(a, b, fakes, effects);
  if (faked.includes(undefined) || all.some(({ owner, answer }) => owner === null || answer === null)) return undefined;
  const definitions = new Set(all.flatMap(({ definition }) => definition ?? []));
  const stubs = groupedBy(all, (one) => (one.request ? `${one.owner}` : `${one.owner} ${one.function} ${one.arguments.length}`)).map(
    (own) => {
      const [first] = own;
      const clauses = groupedBy(own, ({ request }) => request ?? '').flatMap((route) => clausesOf(route, a));
      const head = first.request ? `Req.Test.stub(${first.owner}` : `Mox.stub(${first.owner}, ${first.function}`;
      return `${head}, ${anonymousFunctionSource(clauses)})`;
    },
  );
  return [...definitions, ...stubs, ...faked].join('\n');
}

function anonymousFunctionSource(clauses: readonly string[]): string {
  const [only = ''] = clauses;
  return clauses.length === 1 && !only.includes('\n') ? `fn ${only} end` : `fn\n${indented(clauses.join('\n'))}\nend`;
}

/**
 * Returns stubs for the fakes. Includes functions that the calls did not reach in their test, such as a refund, because an interleaving may
 * reach them.
 */
function fakeStubs(
  a: readonly MockResponse[],
  b: readonly MockResponse[],
  fakes: readonly FakeFunction[],
  effects: readonly string[],
): readonly (string | undefined)[] {
  const answersOf = (fake: FakeFunction) =>
    [...a, ...b].filter((one) => one.owner === fake.owner && one.function === fake.function && one.arguments.length === fake.arity);
  const isEffect = ({ owner, function: name, arity }: FakeFunction) =>
    effects.includes(effectTable('provider', `${owner}.${name.slice(1)}/${arity}`));
  const used = new Set(fakes.filter((fake) => isEffect(fake) || answersOf(fake).length > 0).map(({ owner }) => owner));
  return fakes.flatMap((fake) => {
    const { owner, function: name, arity, options, usual, capture, isReplayed } = fake;
    const own = answersOf(fake);
    if (own.length === 0 && !isEffect(fake) && !(usual !== null && used.has(owner))) return [];
    const [first = { owner, function: name, arguments: Array(arity).fill(null), answer: usual }, ...more] = own;
    const isWritten = [first, ...more].every(({ answer }) => answer !== null) && (isReplayed || capture === null);
    const answer = isWritten ? anonymousFunctionSource(clausesOf([first, ...more], a)) : capture;
    if (answer === null || options === null) return [undefined];
    return [`Netsplit.Fake.stub(${[owner, name, answer, ...(options === '[]' ? [] : [options.slice(1, -1)])].join(', ')})`];
  });
}

type ResponseGroup = readonly [MockResponse, ...MockResponse[]];

const indented = (text: string): string => text.replace(/^(?=.)/gm, '  ');
const haveSameAnswer = (group: readonly MockResponse[]): boolean => group.every(({ answer }) => answer === group[0]?.answer);

/**
 * Builds a stub's clauses for one function or route. The last clause matches any arguments. `firsts` are the responses that call `a` got.
 */
function clausesOf(route: ResponseGroup, firsts: readonly MockResponse[]): readonly string[] {
  const [first] = route;
  const clause = (body: string, index = -1, pattern: string | null = null) => {
    const field = index < 0 ? '' : `, ${index === 0 ? 'request_path' : 'query_string'}: ${pattern}`;
    const patterns = first.arguments.map((_, at) => (at === index ? pattern : '_')).join(', ');
    const head = `${first.request ? `%{${first.request}${field}} = conn` : patterns} ->`.trim();
    return body.includes('\n') ? `${head}\n${indented(body)}` : `${head} ${body}`;
  };
  if (haveSameAnswer(route)) return [clause(`${first.answer}`)];

  const byArgument = (index: number) => groupedBy(route, (one) => `${one.arguments[index]}`);
  const index = first.arguments.findIndex(
    (_, at) => route.every((one) => one.arguments[at] !== null) && byArgument(at).every(haveSameAnswer),
  );
  if (index >= 0)
    return byArgument(index).map(([one], at, { length }) =>
      at === length - 1 ? clause(`${one.answer}`) : clause(`${one.answer}`, index, one.arguments[index]),
    );

  const own = route.filter((one) => firsts.includes(one));
  const turns = own.length > 0 ? own : route;
  if (haveSameAnswer(turns)) return [clause(`${turns[0]?.answer}`)];
  const key = `{${first.owner}, ${first.request ? JSON.stringify(first.request.replace(/[^\w ]|method: |path_info: /g, '')) : first.function}}`;
  const cases = turns.map(({ answer }, turn) => `${turn === turns.length - 1 ? '_' : turn} ->\n${indented(`${answer}`)}`);
  return [clause(`turn = Process.get(${key}, 0)\nProcess.put(${key}, turn + 1)\n\ncase turn do\n${indented(cases.join('\n'))}\nend`)];
}
