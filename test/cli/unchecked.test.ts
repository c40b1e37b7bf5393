/** Tests that files which could not be fully analysed are reported, rather than counted as clean. */

import assert from 'node:assert/strict';
import test from 'node:test';
import { findTargets } from '../../cli/src/lint/find-targets';
import { lintTargets } from '../../cli/src/lint/lint-targets';
import { openWorkspace } from '../../cli/src/lint/open-workspace';
import { reviewProject } from '../../core/review/review';
import elapsedRule from '../../core/rules/clock/clock-wall-elapsed';
import { asProcess, cleanSource, directory, elapsedSource, mix, netsplit } from './netsplit';

const missingQuote = 'defmodule Vote do\n  @moduledoc "Votes.\n  def name, do: "vote"\nend\n';
const quoteCause = 'syntax error: `"` has no closing `"`';

test('a syntax error is reported with its position in text, JSON, Markdown and review, also when cached', async (t) => {
  const cwd = directory(t, { 'mix.exs': mix, 'lib/vote.ex': missingQuote });
  const stderr = `netsplit: lib/vote.ex:2:14: not fully checked: ${quoteCause}\nnetsplit: No findings in 1 file (1 file not fully checked).\n`;
  for (const _ of ['cold', 'cached']) assert.deepEqual(await netsplit(['check'], { cwd }), { status: 0, stdout: '', stderr });
  const { unchecked, summary } = JSON.parse((await netsplit(['check', '--format', 'json'], { cwd })).stdout);
  assert.deepEqual(unchecked, [{ path: 'lib/vote.ex', line: 2, column: 14, cause: quoteCause }]);
  assert.deepEqual([summary.files, summary.incomplete], [1, 1]);
  assert.match((await netsplit(['check', '--format', 'markdown'], { cwd })).stdout, /`lib\/vote\.ex:2:14`: not fully checked/);
  assert.match((await netsplit(['review'], { cwd })).stdout, /## Files not fully checked[\s\S]*Syntax error.*`lib\/vote\.ex:2`/);
  assert.equal((await netsplit(['check', 'lib/vote.ex'], { cwd })).status, 0);
});

test('each kind of syntax error has its cause, and the rest of the file keeps its findings', async (t) => {
  const cases = {
    'bracket.ex': ['def a do\n  f(1, [2)\nend\n', '2:8', '`[` has no closing `]`'],
    'conflict.ex': ['a = 1\n<<<<<<< HEAD\nb\n=======\nc\n>>>>>>> main\n', '2:1', 'unresolved merge conflict'],
    'end.ex': ['defmodule A do\n  def a do\n    1\nend\n', '1:13', '`do` has no closing `end`'],
    'extra.ex': [`${elapsedSource}end\n`, '8:1', 'unexpected `end`'],
    'heredoc.ex': ['x = ?"\r\n@doc """\r\ntext\r\n', '2:6', '`"""` has no closing `"""`'],
    'operator.ex': ['defmodule A do\n  def a, do: 1\n  def b, do: [1, , 2]\nend\n', '3:', 'or syntax that Netsplit does not support'],
  } as const;
  const cwd = directory(t, Object.fromEntries(Object.entries(cases).map(([file, [text]]) => [file, text])));
  const { status, stdout, stderr } = await netsplit(['check'], { cwd });
  for (const [file, [, place, cause]] of Object.entries(cases))
    assert.ok(
      stderr.split('\n').some((line) => line.startsWith(`netsplit: ${file}:${place}`) && line.endsWith(cause)),
      `${file}\n${stderr}`,
    );
  assert.match(stdout, /^extra\.ex:5:5: warning/);
  assert.equal(status, 1);
});

test('a large project says how many files had nothing to check, and still names an unclosed delimiter', async (t) => {
  const padding = `# ${'x'.repeat(210_000)}\n`;
  const cwd = directory(t, { 'a.ex': padding + cleanSource, 'b.ex': padding + missingQuote });
  const { stderr } = await netsplit(['check'], { cwd });
  assert.match(stderr, /b\.ex:3:14: not fully checked/);
  assert.match(stderr, /No findings in 1 file \(1 of them had nothing to check, 1 file not fully checked\)/);
});

test('a trailing comma in a map update is valid', async (t) => {
  const cwd = directory(t, { 'a.ex': '%S{s |\n  a: {1, ?,},\n  b: 2, # last\n}\n%{m | a: 1,}\n' });
  assert.equal((await netsplit(['check'], { cwd })).stderr, 'netsplit: No findings in 1 file.\n');
});

test('an EEx template is not reported as a syntax error or counted as a file', async (t) => {
  const cwd = directory(t, {
    'mix.exs': mix,
    'priv/templates/a.ex': 'defmodule <%= @name %> do\n<%= if @a do %>\n  use A\n<% end %>\nend\n',
  });
  assert.equal((await netsplit(['check'], { cwd })).stderr, 'netsplit: No findings in 1 file (1 template not counted).\n');
});

test('files over the size or nesting limits are reported as unchecked, within a 256 MB heap', async (t) => {
  const nested = (open: string, close: string, depth: number) => `${open.repeat(depth)}Node.list()${close.repeat(depth)}\n`;
  const cwd = directory(t, {
    'blocks.ex': nested('if a do\n', '\nend', 20_000),
    'fits.ex': nested('[', ']', 190),
    'large.ex': '#'.repeat(2 * 1024 * 1024 + 1),
    'largest.ex': `#${'x'.repeat(2 * 1024 * 1024 - 1)}`,
    'lists.ex': nested('[', ']', 20_000),
    'pipeline.ex': `a${'\n|> b()'.repeat(20_000)}\n`,
    'unclosed.ex': '['.repeat(20_000),
  });
  const { status, stdout } = await asProcess(['check', '--format', 'json'], { cwd, env: { NODE_OPTIONS: '--max-old-space-size=256' } });
  assert.equal(status, 0);
  const { unchecked, summary } = JSON.parse(stdout);
  const causes = Object.fromEntries(unchecked.map(({ path, cause }: { path: string; cause: string }) => [path, cause]));
  assert.deepEqual(Object.keys(causes), ['blocks.ex', 'large.ex', 'lists.ex', 'pipeline.ex', 'unclosed.ex']);
  for (const file of ['blocks.ex', 'lists.ex', 'pipeline.ex']) assert.match(causes[file], /limit of 200 levels/);
  assert.match(causes['large.ex'], /2 MiB/);
  assert.equal(summary.files, 2);
});

test('a finding in the only file, which has a syntax error, is not said to be in 0 files', async (t) => {
  const cwd = directory(t, { 'a.ex': `${elapsedSource}\ndefmodule B do\n  def b, do: f(1, [2)\nend\n` });
  assert.match((await netsplit(['check'], { cwd })).stderr, /netsplit: 1 \w+ \(1 file not fully checked\)/);
});

test('a rule that does not finish leaves its file unchecked', async (t) => {
  const cwd = directory(t, { 'mix.exs': mix, 'lib/a.ex': elapsedSource });
  const opened = await openWorkspace(cwd, ['lib']);
  const { targets } = await findTargets(['lib'], opened.workspace, { levels: new Map() }, cwd);
  const { notes, incomplete } = await lintTargets({
    ...opened,
    targets,
    rules: [{ ...elapsedRule, check: () => assert.fail('a bug') }],
    cwd,
  });
  assert.equal(incomplete, 1);
  assert.deepEqual(
    notes.map(({ path, cause }) => [path, cause]),
    [['lib/a.ex', 'the rule `clock-wall-elapsed` did not finish']],
  );
});

test('a cap that drops findings is named in `unchecked` and by `--why`, also with a cache', async (t) => {
  const rooms = (count: number) => `defmodule Rooms do
  def start_link(id), do: GenServer.start_link(__MODULE__, id, name: via(id))
  def via(id), do: {:via, Horde.Registry, {Names, id}}
  def open_all do
${Array.from({ length: count }, (_, id) => `Horde.DynamicSupervisor.start_child(Sup, {Rooms, ${id}})\nGenServer.cast(via(${id}), :warm)`).join('\n')}
  end
end
`;
  const cwd = directory(t, { 'mix.exs': mix, 'lib/rooms.ex': rooms(9), 'lib/few.ex': rooms(8).replaceAll('Rooms', 'Few') });
  const cap = 'it checks only the first 8 starts of a function';
  for (const _ of ['cold', 'cached']) {
    const { unchecked, findings } = JSON.parse((await netsplit(['check', '--format', 'json'], { cwd })).stdout);
    assert.deepEqual(unchecked, [{ path: 'lib/rooms.ex', cause: `the rule \`horde-cast-after-start\` did not finish: ${cap}` }]);
    assert.equal(findings.filter(({ rule }: { rule: string }) => rule === 'horde-cast-after-start').length, 16);
  }
  for (const line of [6, 22]) assert.match((await netsplit(['check', '--why', `lib/rooms.ex:${line}`], { cwd })).stdout, new RegExp(cap));
  const { unchecked } = JSON.parse((await netsplit(['review', '--format', 'json'], { cwd })).stdout);
  assert.equal(unchecked[0].rule, 'horde-cast-after-start');
});

test('the fixed depth of a search is named only by `--why`', async (t) => {
  const clauses = Array.from({ length: 70 }, (_, at) => `defp find(${at}), do: Other.pid_${at}()`).join('\n');
  const source = `defmodule A do\ndef up?(id), do: Process.alive?(find(id))\n${clauses}\ndef handle_info(_, s), do: {:noreply, s}\nend\n`;
  const cwd = directory(t, { 'mix.exs': mix, 'lib/a.ex': source });
  const { stdout, stderr } = await netsplit(['check', '--format', 'json'], { cwd });
  assert.equal(JSON.parse(stdout).unchecked, undefined);
  assert.doesNotMatch(stderr, /missing|not fully/);
  assert.match(
    (await netsplit(['check', '--why', 'lib/a.ex:2'], { cwd })).stdout,
    /reached a fixed limit in this file: it does not follow/,
  );
});

test('an unfinished rule makes the split-brain risk unknown only if that rule reports split brain', async (t) => {
  const cwd = directory(t, { 'mix.exs': mix, 'lib/a.ex': cleanSource });
  const project = (await (await openWorkspace(cwd, ['.'])).workspace.projects.factsOf(cwd))!;
  const risks = ['cluster-secrets', 'election-without-quorum', undefined].map((rule) => {
    const unchecked = [{ path: 'lib/a.ex', line: 1, cause: 'too complex', rule }];
    const { answers } = reviewProject({ project, name: 'app', cluster: true, findings: [], unchecked, textOf: project.textOf });
    return answers.find(({ id }) => id === 'split-brain-risk')?.brief?.text.split(':')[0];
  });
  assert.deepEqual(risks, ['Not rated', 'Unknown', 'Unknown']);
});
