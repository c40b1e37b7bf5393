/** Livebook notebooks. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { directory, elapsedSource, fixedElapsedSource, mix, netsplit, read, repository, write } from './netsplit';

const cell = (code: string, fence = '```', language = 'elixir') => `${fence}${language}\n${code}${fence}\n\n`;
const places = (stdout: string) => stdout.match(/^\S+ \w+\[[\w-]+\]/gm) ?? [];

test('only executable Elixir cells are checked and fixed, with LF or CRLF', async (t) => {
  const notebook = (code: string) =>
    [
      `# Café 😀 "\n\n${cell(code)}`,
      `<!-- livebook:{"output":true} -->\n\n${cell(elapsedSource)}`,
      `<!-- livebook:{"force_markdown":true} -->\n\n${cell(elapsedSource)}`,
      cell(elapsedSource, '```', 'erlang'),
      cell(cell(elapsedSource), '````', 'markdown'),
      `<!--\n${cell(elapsedSource)}-->\n\n`,
      `* An item\n\n${cell(elapsedSource).replace(/^(?=.)/gm, '  ')}`,
    ].join('');
  for (const end of ['\n', '\r\n']) {
    const cwd = directory(t, { 'mix.exs': mix, 'priv/a.livemd': notebook(elapsedSource).replaceAll('\n', end) });
    const { stdout, stderr } = await netsplit(['check'], { cwd });
    assert.deepEqual(places(stdout), ['priv/a.livemd:8:5: warning[clock-wall-elapsed]']);
    assert.equal(stderr, 'netsplit: 1 warning in 2 files.\n');
    await netsplit(['check', '--fix', '--unsafe-fixes'], { cwd });
    assert.equal(read(cwd, 'priv/a.livemd'), notebook(fixedElapsedSource).replaceAll('\n', end));
  }
});

test('a fix that makes a line too long keeps the Markdown between the cells', async (t) => {
  const notebook = (clock: string) =>
    [`t = System.${clock}(:millisecond)\nwork()\nreport("${'x'.repeat(54)}", System.${clock}(:millisecond) - t)\n`, 'b = 2\n']
      .map((code) => `Some prose.\n\n${cell(code)}`)
      .join('');
  const cwd = directory(t, { 'a.livemd': notebook('os_time') });
  await netsplit(['check', '--fix', '--unsafe-fixes'], { cwd });
  assert.equal(read(cwd, 'a.livemd'), notebook('monotonic_time'));
});

test('notebooks support aliases across cells, nested code fences and disable comments', async (t) => {
  const aliased = elapsedSource.replaceAll('Time.', 'T.');
  const suppressed = aliased.replace('    T.diff', '    # netsplit:disable-for-next-line clock-wall-elapsed -- for a log\n$&');
  const cwd = directory(t, {
    'a.livemd': cell('alias Time, as: T\n') + cell(`_ = """\n\`\`\`\n"""\n${aliased}`, '````') + cell(suppressed),
  });
  const { stdout, stderr } = await netsplit(['check'], { cwd });
  assert.deepEqual(places(stdout), ['a.livemd:13:5: warning[clock-wall-elapsed]']);
  assert.match(stderr, /1 suppressed/);
});

test('a syntax error in a cell is reported at its notebook line', async (t) => {
  const cwd = directory(t, { 'a.livemd': `# It's (a title\n\n${cell('x = [1\n')}` });
  assert.match((await netsplit(['check'], { cwd })).stderr, /a\.livemd:4:5: not fully checked: syntax error: `\[`/);
});

test('--changed-since reports what is new in a notebook', async (t) => {
  const cwd = repository(t, { 'a.livemd': '# A\n' });
  write(cwd, { 'a.livemd': cell(elapsedSource) });
  assert.equal(places((await netsplit(['check', '--changed-since', 'main'], { cwd })).stdout).length, 1);
});

test('a suggestion adds its `require` to the first cell', async (t) => {
  const code = 'def flush(nodes) do\n  GenServer.multi_call(nodes, Cache, :flush, 5_000)\n  :ok\nend\n';
  const cwd = directory(t, { 'a.livemd': `# A\n\n${cell(code)}` });
  const [{ suggestions }] = JSON.parse((await netsplit(['check', '--strict', '--format', 'json'], { cwd })).stdout).findings;
  const [{ range, newText }] = suggestions[0].edits;
  assert.equal(range.start.line, 4);
  assert.match(newText, /^require Logger\n/);
});
