// npm run bench -- editor [--only keystroke|project|save|hover] [--against BUILT_CHECKOUT] [--edits N] [PATH…]
// Compares the time from a keystroke to diagnostics with the time to parse the edited file. The project has 10,000 files, made of copies of
// one application. Then measures the application itself: see `editor-project.ts`, `editor-saves.ts` and
// `editor-hovers.ts`.
import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { parseArgs } from 'node:util';
import { loadParser } from '../../core/elixir/parser';
import { type Editor, startEditor, uriOf } from '../lsp/editor';
import { stdio } from '../lsp/transports';
import { cacheClearingSource, inTransaction } from '../support/cross-file';
import { measureHovers } from './editor-hovers';
import { measureProject } from './editor-project';
import { measureSaves } from './editor-saves';
import { median, timed } from './editor-server';
import { grownProject } from './grown-project';

const rounds = 21;
const lines = 2_000;

interface EditorTimings {
  readonly report: string;
  /** The latency of the slowest kind of keystroke, as a multiple of the parse time. */
  readonly worst: number;
}

async function measureEditor(project: string): Promise<EditorTimings> {
  const ending: (() => unknown)[] = [];
  const editor = await startEditor({ after: (end) => void ending.push(end as () => unknown) }, stdio, {
    folders: [uriOf(project)],
    settings: { maxFiles: 100_000 },
  });
  try {
    return await measureIn(editor, project);
  } finally {
    for (const end of ending) await end();
  }
}

async function measureIn(editor: Editor, project: string): Promise<EditorTimings> {
  const sources = readdirSync(project, { recursive: true, encoding: 'utf8' }).filter((file) => file.endsWith('.ex'));
  // Build the edited file by repeating the longest source file until it has enough lines. The copies keep their original calls.
  const longest = sources.map((file) => readFileSync(path.join(project, file), 'utf8')).sort((a, b) => b.length - a.length)[0] ?? '';
  let text = '';
  for (let copy = 0; text.split('\n').length < lines; copy++) text += longest.replace(/^defmodule \S+/gm, `$&.Copy${copy}`);
  const file = path.join(project, 'lib/edited.ex');
  writeFileSync(file, text);
  writeFileSync(path.join(project, 'lib/prices.ex'), cacheClearingSource);
  writeFileSync(path.join(project, 'lib/updates.ex'), inTransaction);
  const uri = uriOf(file);
  await editor.open(uri, text);
  const [, first] = await timed(() => editor.diagnostics(uri));

  const { parse } = await loadParser();
  const heads = text.split('\n').flatMap((line, at) => (/^ *defp? .* do\r?$/.test(line) ? at : []));
  const place = { line: median(heads) + 1, character: 0 };
  let worst = 0;
  const typing = async (what: string, typed: (round: number) => string): Promise<string> => {
    const keystrokes: number[] = [];
    const parses: number[] = [];
    for (let round = 0; round < rounds; round++) {
      await editor.change(uri, typed(round), { start: place, end: place });
      keystrokes.push((await timed(() => editor.pull(uri)))[1]);
      parses.push((await timed(async () => parse(editor.textOf(uri)).delete()))[1]);
    }
    const [keystroke, parsing] = [median(keystrokes), median(parses)];
    worst = Math.max(worst, keystroke / parsing);
    return `${what}: ${keystroke.toFixed(0)} ms, ${(keystroke / parsing).toFixed(2)} times a parse (${parsing.toFixed(0)} ms)`;
  };
  const report = [
    `${sources.length + 3} files; the edited one has ${text.split('\n').length} lines`,
    `first answer: ${first.toFixed(0)} ms`,
    await typing('a keystroke', (round) => `    x${round} = ${round}\n`),
    await typing('a keystroke that leaves a syntax error', (round) => (round === 0 ? '(\n' : 'x')),
    `an edit mends a finding in another file: ${(await timeCrossFileUpdate(editor, project)).toFixed(0)} ms`,
  ].join('\n');
  return { report, worst };
}

async function timeCrossFileUpdate(editor: Editor, project: string): Promise<number> {
  const [callee, caller] = [uriOf(project, 'lib/prices.ex'), uriOf(project, 'lib/updates.ex')];
  await editor.open(callee, cacheClearingSource);
  await editor.open(caller, inTransaction);
  const times: number[] = [];
  for (let round = 0; round < rounds; round++) {
    assert.equal((await editor.diagnostics(caller)).length, 1);
    await editor.change(callee, cacheClearingSource.replace('del', 'get'));
    const [left, time] = await timed(() => editor.diagnostics(caller));
    assert.deepEqual(left, []);
    times.push(time);
    await editor.change(callee, cacheClearingSource);
  }
  return median(times);
}

const files = 10_000;

async function measureKeystrokes(applications: readonly string[]): Promise<void> {
  const ratios: number[] = [];
  for (const application of applications) {
    const scratch = mkdtempSync(path.join(tmpdir(), 'netsplit-editor-'));
    try {
      const own = readdirSync(application, { recursive: true, encoding: 'utf8' }).filter((file) => file.endsWith('.ex')).length;
      const { report, worst } = await measureEditor(grownProject(application, Math.ceil(files / own), path.join(scratch, 'project')));
      console.log(applications.length > 1 ? `${application}\n${report}\n` : report);
      ratios.push(worst);
    } finally {
      rmSync(scratch, { recursive: true });
    }
  }
  if (applications.length > 1) console.log(`the worst keystroke: ${Math.max(...ratios).toFixed(2)} times a parse`);
}

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { only: { type: 'string' }, against: { type: 'string' }, edits: { type: 'string', default: '1000' } },
});
assert.ok(
  [undefined, 'keystroke', 'project', 'save', 'hover'].includes(values.only),
  '--only takes `keystroke`, `project`, `save` or `hover`.',
);
assert.match(values.edits, /^\d+$/, '--edits takes a number.');
const applications = positionals.length > 0 ? positionals : ['examples/inventory'];
const isWanted = (part: string): boolean => (values.only ?? part) === part;
if (isWanted('keystroke')) await measureKeystrokes(applications);
for (const application of applications) {
  if (isWanted('project')) await measureProject(application);
  if (isWanted('save')) await measureSaves(application, values.against, Number(values.edits));
  if (isWanted('hover')) await measureHovers(application);
}
