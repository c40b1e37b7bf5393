/** Tests the helpers that build suggestions, and which suggestions are offered. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { createExtractor } from '../../../../core/elixir/extract';
import { callsTo, type FileFacts } from '../../../../core/elixir/facts';
import type { Call } from '../../../../core/elixir/ir';
import { codeOf, elixir, replaceCode } from '../../../../core/lint/edits/code';
import { addFunction } from '../../../../core/lint/edits/definitions';
import { freshName } from '../../../../core/lint/edits/names';
import { insertBefore, removeStatement } from '../../../../core/lint/edits/statements';
import { correctedExampleOf } from '../../../../core/lint/explain';
import { pageOf } from '../../../../core/lint/pages/index';
import { prepareSuggestion, tabStop } from '../../../../core/lint/suggestion';
import { rules } from '../../../../core/rules';
import { applyEdits, dedent, type TextEdit } from '../../../../core/text/positions';
import { suggestionContextOf } from '../../../support/suggestions';

const extract = await createExtractor();

type Build = (file: FileFacts, call: Call) => TextEdit | undefined;

/** Builds an edit at the `Store.get` call. Returns the prepared suggestion, or undefined if it is rejected. */
function suggestionFor(text: string, build: Build, width = 98) {
  const file = extract('lib/a.ex', text);
  const edit = build(file, callsTo(file, ['Store.get'])[0]!);
  const suggestionResult =
    edit && prepareSuggestion({ title: 'Edit', class: 'fix', edits: [edit] }, { ...suggestionContextOf({ path: file.path }, text), width });
  return suggestionResult && 'edits' in suggestionResult ? suggestionResult : undefined;
}

const edited = (text: string, build: Build, width?: number) => applyEdits(text, suggestionFor(text, build, width)?.edits ?? []);

const inCase: Build = (file, call) =>
  replaceCode(
    file,
    call.range,
    elixir`
      case ${codeOf(file, call.range)} do
        {:ok, value} -> value
      end`,
  );

test('every default rule has an edit, or says why none can exist', () => {
  const without = rules.filter(
    (rule) =>
      !rule.strict &&
      !rule.fixable &&
      !rule.hasSuggestions &&
      !pageOf(rule).sections.some(({ title }) => title === 'Why there is no quick fix'),
  );
  assert.deepEqual(
    without.map(({ id }) => id),
    [],
  );
});

test('every rule has a corrected example, which the light bulb opens for a finding without an edit', () => {
  assert.deepEqual(
    rules.filter((rule) => !correctedExampleOf(rule)).map(({ id }) => id),
    [],
  );
});

test("inserting a block into a one-line function converts it to `do … end`, keeping the file's line endings", () => {
  const text = 'defmodule A do\n  def a, do: 1\n  def b(key), do: Store.get(key)\nend\n';
  const result =
    'defmodule A do\n  def a, do: 1\n\n  def b(key) do\n    case Store.get(key) do\n      {:ok, value} -> value\n    end\n  end\nend\n';
  assert.equal(edited(text, inCase), result);
  assert.equal(edited(text.replaceAll('\n', '\r\n'), inCase), result.replaceAll('\n', '\r\n'));
});

test('a string over several lines keeps its content when its code is indented', () => {
  const literal = '"SELECT 1\n  FROM t\n\nWHERE x"';
  assert.ok(edited(`def b do\n  value = Store.get(${literal})\n  value\nend\n`, inCase).includes(literal));
});

test("tab stops move with their code when a line is wrapped at the project's line length", () => {
  const text = 'def b(key) do\n  Store.get(key)\nend\n';
  const build: Build = (file, call) => replaceCode(file, call.range, `Store.get(key, ${tabStop('5_000')}, ${tabStop(':majority')})`);
  const [edit] = suggestionFor(text, build, 30)?.edits ?? [];
  assert.equal(edit?.newText, '  Store.get(\n    key,\n    5_000,\n    :majority\n  )\n');
  assert.deepEqual(
    edit.tabStops?.map(({ start, end }) => edit.newText.slice(start, end)),
    ['5_000', ':majority'],
  );
});

test('an edit that leaves a syntax error, or changes nothing, is not offered', () => {
  const text = 'def b(key), do: Store.get(key)\n';
  for (const code of ['Store.get(key', 'Store.get(key)']) {
    assert.equal(
      suggestionFor(text, (file, call) => replaceCode(file, call.range, code)),
      undefined,
    );
  }
});

test('a new function is added at the end of the module, under an unused name', () => {
  const text = 'defmodule A do\n  def b(key), do: Store.get(key)\n  def quorum?, do: true # Why.\nend\n';
  const result = edited(text, (file, call) => addFunction(file, call, `def ${freshName(file, call, 'quorum?')}, do: false`));
  assert.equal(result, text.replace('Why.\n', 'Why.\n\n  def quorum2?, do: false\n'));
});

test('statements are inserted and removed within their clause', () => {
  const text = dedent(`
    case key do
      nil -> :none
      _ -> {:ok, Store.get(key)}
    end`);
  const longer = edited(text, (file, call) => insertBefore(file, call, 'check!(key)'));
  assert.equal(longer, 'case key do\n  nil ->\n    :none\n\n  _ ->\n    check!(key)\n    {:ok, Store.get(key)}\nend');
  assert.equal(edited('def b do\n  Store.get(1)\n\n  :ok\nend\n', removeStatement), 'def b do\n  :ok\nend\n');
  assert.equal(suggestionFor('def b do\n  Store.get(1)\nend\n', removeStatement), undefined);
});
