/** Tests how edits change a caller and its wrapper, and when no edit is offered. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { isReady } from '../../../../../core/lint/conflicts';
import { lint } from '../../../../../core/lint/linter';
import { prepareSuggestion } from '../../../../../core/lint/suggestion';
import { inlinedSourceTextOf } from '../../../../../core/lint/wrappers/inlined-edits';
import { rules } from '../../../../../core/rules';
import { matchBaseline, parseBaseline } from '../../../../../core/workspace/baseline';
import { resultsOfSuggestions, suggestionContextOf } from '../../../../support/suggestions';

const path = 'lib/shop.ex';
const moduleOf = (name: string, functions: readonly string[]): string =>
  `defmodule ${name} do\n${functions.join('\n\n').replace(/^(?=.)/gm, '  ')}\nend\n`;
const shop = (...functions: string[]): string => moduleOf('Shop', functions);

/** `store` is the body of a `Store` module in a second file. Without it, the text is linted outside a project. */
function check(id: string, text: string, store?: string) {
  const place = { path, ...(store && { project: { 'lib/store.ex': moduleOf('Store', [store]) } }) };
  const context = suggestionContextOf(place, text);
  const { options, sources } = context;
  const candidates = rules.filter((rule) => rule.id === id);
  return { place, context, ...lint(sources.of(path, text).facts(), { ...options, sources, candidates, strict: true }) };
}

/** The text after the first edit of the first finding. */
function edited(id: string, text: string, store?: string): string | undefined {
  const { place, findings } = check(id, text, store);
  const finding = findings[0] ?? assert.fail(`Nothing is reported in:\n${text}`);
  assert.equal(finding.fix, undefined);
  const suggestions = () => finding.suggestions?.().filter(isReady) ?? [];
  const { [path]: after, ...others } = resultsOfSuggestions({ ...finding, suggestions }, place, text)[0]?.files ?? {};
  assert.deepEqual(others, {});
  return after;
}

test("an edit to the caller's pattern leaves the wrapper alone, in any module and with any line ends", () => {
  const caller = (name: string, pattern: string) => `def members(server) do\n  ${pattern} = server |> ${name}()\n  members\nend`;
  const [wrong, right] = ['{:ok, members}', '{:ok, members, _leader}'];
  const local = (pattern: string) => shop('defp ask(id), do: :ra.members(id)', caller('ask', pattern)).replaceAll('\n', '\r\n');
  assert.equal(edited('ra-result-shape', local(wrong)), local(right));
  for (const store of ['def ask(id, wait \\\\ 500), do: :ra.members(id, wait)', 'defdelegate ask(id), to: :ra, as: :members'])
    assert.equal(edited('ra-result-shape', shop(caller('Store.ask', wrong)), store), shop(caller('Store.ask', right)));
});

test('an edit to an argument is made at the call', () => {
  const store = 'def push(id, command, correlation), do: :ra.pipeline_command(id, command, correlation, :low)';
  const after = edited('ra-pipeline-correlation-atom', shop('def add(server), do: Store.push(server, :add, :mine)'), store);
  assert.match(after ?? '', /Store\.push\(server, :add, (?!:mine)/);
});

test('a lock keeps its id if other callers of its wrapper may use the old one', () => {
  const run = (id: string) => shop(`def run(job), do: Store.locked(fn -> Job.run(job) end, ${id})`);
  const store = 'def locked(work, id), do: :global.trans(id, work)';
  assert.equal(edited('global-lock-shared-requester', run('{:job, :only}'), store), undefined);
});

const send = 'def add(server, item), do: push(server, {:add, item}, :low)';
const push = (more: string) => `defp push(id, command, priority), do: :ra.pipeline_command(id, command, ${more}priority)`;

test('a private wrapper with one caller is edited in place, using its own parameter names', () => {
  assert.equal(
    edited('ra-pipeline-correlation-atom', shop(send, push(''))),
    shop(send, push(':no_correlation, ').replace(', do:', ',\n  do:')),
  );
});

test('a wrapper with other possible callers is left unchanged, and the edited call is inlined', () => {
  const direct = 'def add(server, item), do: :ra.pipeline_command(server, {:add, item}, :no_correlation, :low)';
  const other = 'def drop(server), do: push(server, :drop, make_ref())';
  for (const rest of [[other, push('')], ['def pusher, do: &push/3', push('')], [push('').replace('defp', 'def')]])
    assert.equal(edited('ra-pipeline-correlation-atom', shop(send, ...rest)), shop(direct, ...rest));
});

const hit = (put: string) => `def hit(page) do\n  count = :ets.lookup_element(:hits, page, 2)\n  ${put}({page, count + 1})\n  :ok\nend`;

test('a wrapper is removed with its @spec when its last caller no longer uses it', () => {
  const text = shop(hit('put'), '@spec put(tuple) :: true\ndefp put(row), do: :ets.insert(:hits, row)');
  assert.equal(edited('ets-read-modify-write', text), shop('def hit(page) do\n  :ets.update_counter(:hits, page, {2, 1})\n  :ok\nend'));
});

test('no edit bypasses a wrapper that logs, has a guard or is in another module', () => {
  const logging = 'defp put(row) do\n  Logger.info("write")\n  :ets.insert(:hits, row)\nend';
  for (const put of [logging, 'defp put(row) when elem(row, 1) < 100, do: :ets.insert(:hits, row)'])
    assert.equal(edited('ets-read-modify-write', shop(hit('put'), put)), undefined);
  assert.equal(edited('ets-read-modify-write', shop(hit('Store.put')), 'def put(row), do: :ets.insert(:hits, row)'), undefined);
});

test('an edit that cannot be mapped back says that the wrapper prevents it', () => {
  const text = shop(hit('put'), 'defp put(row) when elem(row, 1) < 100, do: :ets.insert(:hits, row)');
  assert.match(check('ets-read-modify-write', text).findings[0]?.whyNoEdit?.()?.message ?? '', /in a helper function/);
});

test('a conflict in inlined code is at the call, and one after it keeps its line', () => {
  const text = shop('def run(id) do\n  fetch(id)\n  IO.inspect(id)\nend', 'defp fetch(id), do: :ets.lookup(:a_table_with_a_long_name, id)');
  const { sources } = suggestionContextOf({ path }, text);
  const inlined = inlinedSourceTextOf(sources.of(path, text).facts(), undefined, sources) ?? assert.fail();
  const rangeOf = (part: string) => ({ start: inlined.text.indexOf(part), end: inlined.text.indexOf(part) + part.length });
  const elsewhere = { path: 'lib/other.ex', range: rangeOf('IO.inspect'), message: '' };
  const conflicts = [...[':a_table_with_a_long_name', 'IO.inspect'].map((part) => ({ range: rangeOf(part), message: '' })), elsewhere];
  const [mapped] = inlined.mapBack({ title: '', class: 'fix', edits: [{ range: rangeOf('inspect'), newText: 'puts' }], conflicts });
  const [inside, after, other] = mapped?.conflicts ?? [];
  assert.deepEqual(
    [inside, after].map((one) => text.slice(one?.range.start, one?.range.end)),
    ['fetch(id)', 'IO.inspect'],
  );
  assert.deepEqual(other, elsewhere);
});

test('a template keeps its tab stop in a wrapper', () => {
  const text = shop('def state(node), do: ask(node)', 'defp ask(node), do: :erpc.call(node, Server, :state, [])');
  const { findings, context } = check('rpc-infinite-timeout', text);
  const offer = prepareSuggestion(findings[0]?.suggestions?.()[0] ?? assert.fail(), context);
  assert.ok('edits' in offer);
  assert.equal(offer.edits.flatMap(({ tabStops = [] }) => tabStops).length, 1);
});

const callersOfCount = ['def twice(node), do: count(node) * 2', 'def half(node), do: count(node) / 2'];
const count = 'defp count(node), do: :erpc.call(node, Stock, :local, [])';

test('a comment in a wrapper silences its finding for all callers', () => {
  const text = shop(...callersOfCount, `# netsplit:disable-for-next-line rpc-infinite-timeout -- it may take hours\n${count}`);
  const { findings, suppressed } = check('rpc-infinite-timeout', text);
  assert.deepEqual([findings.length, suppressed.length], [0, 1]);
});

test('a baseline of release 986f57f matches the finding in a wrapper', () => {
  const entry = { rule: 'rpc-infinite-timeout', path, fingerprint: 'd6b9e212bb19a1c7ac7877bdfb6aae19' };
  const baseline = parseBaseline('/app/baseline.json', JSON.stringify({ version: 1, findings: [entry] }));
  const text = shop(...callersOfCount, count);
  const { findings } = check('rpc-infinite-timeout', text);
  assert.ok('entries' in baseline);
  assert.deepEqual([findings.length, matchBaseline(baseline, `/app/${path}`, text, findings).size], [1, 1]);
});

test('a finding at the call is silenced by a comment or a released baseline entry in the wrapper', () => {
  const id = 'node-name-as-string';
  const [connect, ping] = ['def connect(ip), do: ping("shop@#{ip}")', 'defp ping(name), do: Node.ping(name)'];
  const text = shop(connect, ping);
  const { findings } = check(id, text);
  assert.deepEqual(
    findings.map(({ range }) => text.slice(range.start, range.end)),
    ['"shop@#{ip}"'],
  );
  const entry = { rule: id, path, fingerprint: '9663e168f76d47ecb237b707c108ca59' };
  const baseline = parseBaseline('/app/baseline.json', JSON.stringify({ version: 1, findings: [entry] }));
  assert.ok('entries' in baseline);
  assert.equal(matchBaseline(baseline, `/app/${path}`, text, findings).size, 1);
  const commented = check(id, shop(connect, `# netsplit:disable-for-next-line ${id} -- known\n${ping}`));
  assert.deepEqual([commented.findings.length, commented.suppressed.length], [0, 1]);
});
