/** Tests Netsplit's TextMate injection grammars on top of the standard Elixir grammar, using VS Code's tokenizer. */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';
import test from 'node:test';
import { createOnigScanner, createOnigString, loadWASM } from 'vscode-oniguruma';
import { type IGrammar, parseRawGrammar, Registry } from 'vscode-textmate';

interface Contribution {
  readonly scopeName: string;
  readonly path: string;
  readonly injectTo: readonly string[];
}

const { contributes } = JSON.parse(readFileSync('package.json', 'utf8'));
const injected: readonly Contribution[] = contributes.grammars;
const host = 'node_modules/tm-grammars/grammars/elixir.json';

await loadWASM(readFileSync(createRequire(import.meta.url).resolve('vscode-oniguruma/release/onig.wasm')));

/** Loads the Elixir grammar with the given injections. */
async function grammar(injections: readonly Contribution[], elixir = host): Promise<IGrammar> {
  const paths = new Map([['source.elixir', elixir], ...injections.map((one) => [one.scopeName, one.path] as const)]);
  const registry = new Registry({
    onigLib: Promise.resolve({ createOnigScanner, createOnigString }),
    loadGrammar: async (scope) => {
      const file = paths.get(scope);
      return file === undefined ? null : parseRawGrammar(readFileSync(file, 'utf8'), file);
    },
    getInjections: (scope) => injections.filter(({ injectTo }) => injectTo.includes(scope)).map(({ scopeName }) => scopeName),
  });
  const loaded = await registry.loadGrammar('source.elixir');
  assert.ok(loaded);
  return loaded;
}

const baseGrammar = await grammar([]);
const injectedGrammar = await grammar(injected);

/** Returns the scopes of each character. */
function characters(within: IGrammar, text: string): readonly (readonly string[])[] {
  return tokenize(within, text).flatMap(({ text: piece, scopes }) => [...piece].map(() => scopes));
}

interface Piece {
  readonly text: string;
  readonly scopes: readonly string[];
}

/** Returns the tokens of the text, each with its scopes. */
function tokenize(within: IGrammar, text: string): readonly Piece[] {
  const pieces: Piece[] = [];
  let state = null as Parameters<IGrammar['tokenizeLine']>[1];
  for (const line of text.split('\n')) {
    const { tokens, ruleStack } = within.tokenizeLine(line, state);
    state = ruleStack;
    for (const { startIndex, endIndex, scopes } of tokens) pieces.push({ text: line.slice(startIndex, endIndex), scopes });
  }
  return pieces;
}

/** Returns the text of the tokens that have `scope` or a subscope of it, in source order. */
function textsInScope(scope: string, text: string): readonly string[] {
  let last: Piece | undefined;
  const found: string[] = [];
  for (const piece of tokenize(injectedGrammar, text)) {
    const isUnder = piece.scopes.some((one) => one === scope || one.startsWith(`${scope}.`));
    // An atom's colon is a separate token, so join it to the name.
    if (isUnder) found.push(last?.text === ':' && found.at(-1) === ':' ? `${found.pop()}${piece.text}` : piece.text);
    last = piece;
  }
  return found;
}

const modules = (text: string) => textsInScope('support.class.distributed', text);
const functions = (text: string) => textsInScope('support.function.distributed', text);

test('calls to distributed APIs are highlighted', () => {
  const text = `:global.register_name(:leader, self(), &:global.random_notify_name/3)
:erpc.call(node, Stock, :count, [sku], 5_000) |> :ra.process_command()
Enum.map(Node.list(), &Node.ping/1)
Horde.DynamicSupervisor.start_child(MyApp.Processes, child)
DeltaCrdt.put(crdt, key, value)
GenServer.multi_call(Node.list([:this, :visible]), Stock, :count)
Phoenix.PubSub.broadcast!(MyApp.PubSub, topic, message)`;
  assert.deepEqual(modules(text), [
    ...[':global', ':global', ':erpc', ':ra', 'Node', 'Node', 'Horde', 'DynamicSupervisor'],
    ...['DeltaCrdt', 'GenServer', 'Node', 'Phoenix', 'PubSub'],
  ]);
  assert.deepEqual(functions(text), [
    ...['register_name', 'random_notify_name', 'call', 'process_command', 'list', 'ping', 'start_child'],
    ...['put', 'multi_call', 'list', 'broadcast!'],
  ]);
});

test('cluster-wide names, behaviours and child specs of distributed libraries are highlighted', () => {
  assert.deepEqual(modules('GenServer.start_link(__MODULE__, [], name: {:global, __MODULE__})'), [':global']);
  assert.deepEqual(modules('def via(key), do: {:via, Horde.Registry, {MyApp.Registry, key}}'), ['Horde', 'Registry']);
  assert.deepEqual(modules('name = {:via, :syn, {:users, id}}'), [':syn']);
  assert.deepEqual(modules('  @behaviour :ra_machine'), [':ra_machine']);
  assert.deepEqual(modules('  alias Horde.{Registry, DynamicSupervisor}'), ['Horde']);
  assert.deepEqual(modules('{DeltaCrdt, crdt: DeltaCrdt.AWLWWMap, name: Carts}'), ['DeltaCrdt', 'DeltaCrdt', 'AWLWWMap']);
  assert.deepEqual(modules('strategy: Cluster.Strategy.Kubernetes.DNSSRV,'), ['Cluster', 'Strategy', 'Kubernetes', 'DNSSRV']);
  assert.deepEqual(modules('Logger.info("#{inspect(Node.list())} of #{:pg.which_groups() |> length()}")'), ['Node', ':pg']);
});

test('names that only resemble distributed APIs are not highlighted', () => {
  for (const text of [
    'MyApp.Node.list()',
    '%Node{value: 1}',
    'Node.new(value)',
    'MyApp.Horde.Registry.lookup(key)',
    'defmodule Horde.DynamicSupervisor do',
    'GenServer.call(server, :count)',
    'Nodes.list()',
    '[global: true, rpc: :ra]',
    'if mode == :global, do: :rpc',
    'state.Node',
    ':global_value.get()',
    ':rabbit.status()',
    'Registry.lookup(registry, key)',
  ]) {
    assert.deepEqual([...modules(text), ...functions(text)], [], text);
  }
});

test('nothing in strings, comments, documentation or sigils is highlighted', () => {
  for (const text of [
    '"call :global.register_name or Node.list()"',
    "'Node.list()'",
    '~s(Node.list\\(\\))',
    '~w[:ra.members DeltaCrdt]',
    ':"Node.list()"',
    '"""\nNode.list()\n"""',
    '# Node.list() and :ra.members(id)',
    '@moduledoc """\nHorde.Registry and `:mnesia.transaction/1`\n"""',
    '@doc "Node.list()"',
    '"#{inspect("Node.list()")}"',
  ]) {
    assert.deepEqual([...modules(text), ...functions(text)], [], text);
  }
});

test('in a template, calls are bold in code but not in text', async () => {
  const templates = await grammar(injected, 'test/fixtures/template.tmLanguage.json');
  const pieces = tokenize(templates, '~H"Node.list() {Node.self()} <%= :pg.start() %>"');
  const bold = pieces.filter(({ scopes }) => scopes.includes('strong.distributed.elixir')).map(({ text }) => text);
  assert.deepEqual(bold, ['Node', 'self', ':', 'pg', 'start']);
});

test('the injections preserve every scope of the Elixir grammar', () => {
  const sources = ['examples', 'design/code'].flatMap((folder) =>
    readdirSync(folder, { recursive: true, encoding: 'utf8' }).map((file) => path.join(folder, file)),
  );
  const texts = [
    ...sources.filter((file) => /\.exs?$/.test(file)).map((file) => readFileSync(file, 'utf8')),
    'cond do\n  :global.whereis_name(a) == :undefined -> 1\n  Node.alive?() -> 2\nend',
    'case Horde.Registry.lookup(r, k) do\n  [] -> Node.self()\n  [{pid, _}] when node(pid) != :x -> :rpc.call(node(pid), A, :b, [])\nend',
  ];
  for (const text of texts) {
    const without = characters(baseGrammar, text);
    const changed = characters(injectedGrammar, text).filter((scopes, i) => {
      // A distributed call has the same scopes everywhere, though the Elixir grammar gives it fewer in the head of a clause.
      const isCall = scopes.includes('strong.distributed.elixir');
      return `${scopes.filter((scope) => (isCall ? without[i]?.includes(scope) : !scope.endsWith('.netsplit')))}` !== `${without[i]}`;
    });
    assert.deepEqual(changed, []);
  }
});

test('a suppression comment has scopes for its directive, rule ids and reason separator', () => {
  const text = '  # netsplit:disable-for-next-line clock-wall-elapsed, rpc-in-loop -- the log shows -- wall-clock time';
  assert.deepEqual(textsInScope('keyword.other.directive.netsplit', text), ['netsplit:disable-for-next-line']);
  assert.deepEqual(textsInScope('variable.other.constant.rule.netsplit', text), ['clock-wall-elapsed', 'rpc-in-loop']);
  assert.deepEqual(textsInScope('punctuation.separator.reason.netsplit', text), ['--']);
  assert.ok(
    tokenize(injectedGrammar, text)
      .slice(1)
      .every(({ scopes }) => scopes.some((scope) => scope.startsWith('comment.line'))),
  );
  for (const instruction of ['disable-for-this-line', 'disable-for-this-file', 'disable-for-lines:3']) {
    assert.deepEqual(textsInScope('keyword.other.directive.netsplit', `x = 1 # netsplit:${instruction} rpc-in-loop`), [
      `netsplit:${instruction}`,
    ]);
    assert.deepEqual(textsInScope('variable.other.constant.rule.netsplit', `## netsplit:${instruction} rpc-in-loop`), ['rpc-in-loop']);
  }
});

test('malformed or quoted suppression comments get no extra scopes', () => {
  for (const text of [
    '# netsplit:disable-for-next-lin rpc-in-loop',
    '# netsplit:disable-for-next-line',
    '# netsplit:disable-for-next-line -- no rule is named',
    '# netsplit:disable-for-lines rpc-in-loop',
    '# see netsplit:disable-for-next-line rpc-in-loop',
    '"# netsplit:disable-for-next-line rpc-in-loop"',
    '@doc """\n# netsplit:disable-for-next-line rpc-in-loop\n"""',
  ]) {
    assert.deepEqual(tokenize(injectedGrammar, text), tokenize(baseGrammar, text), text);
  }
});
