/** Compares the server's CPU time for a hover or a caret move in an unchanged file with that of a keystroke, in a copy of an application. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { CodeActionTriggerKind, type Position } from 'vscode-languageserver/node';
import { type Editor, startEditor, uriOf } from '../lsp/editor';
import { problemsOf } from '../lsp/problems';
import { nodeIpcOf } from '../lsp/transports';
import { type After, copyOf, cpuSecondsOf } from './editor-server';
import { reportRatio } from './ratio';

const [keystrokes, requests] = [30, 600];
/** In a smaller project, a keystroke costs little more than the exchange of a message. */
const largeProjectFiles = 200;

export async function measureHovers(application: string): Promise<void> {
  if (process.platform !== 'linux') return console.log('Hovers are measured only under Linux.');
  const ending: (() => unknown)[] = [];
  const after: After = (end) => void ending.unshift(end);
  try {
    const { root, sources } = copyOf(application, after);
    const transport = nodeIpcOf(path.resolve('dist/server.js'));
    const editor = await startEditor({ after: (end) => after(end as () => unknown) }, transport, {
      folders: [uriOf(root)],
      settings: { workspaceDiagnostics: 'open' },
    });
    const open = async (file: string): Promise<string> => {
      await editor.open(uriOf(root, file), readFileSync(path.join(root, file), 'utf8'));
      return uriOf(root, file);
    };
    await open(sources[0]!);
    const problems = problemsOf(editor);
    await problems.pull();
    const withFinding = sources.find((file) => problems.all()[uriOf(root, file)]?.length);
    console.log(`${application}, ${sources.length} files, on Node ${process.versions.node}`);
    // The largest file, a large one, and the largest with a finding.
    for (const file of new Set([sources[0]!, sources[Math.floor(sources.length / 20)]!, withFinding ?? sources[0]!]))
      await measureIn(
        editor,
        file === sources[0] ? uriOf(root, file) : await open(file),
        sources.length >= largeProjectFiles ? 0.1 : undefined,
      );
  } finally {
    for (const end of ending) await end();
  }
}

async function measureIn(editor: Editor, uri: string, limit: number | undefined): Promise<void> {
  async function cpuMsOf(count: number, act: (round: number) => Promise<unknown>): Promise<number> {
    const before = cpuSecondsOf(editor.server.pid);
    for (let round = 0; round < count; round++) await act(round);
    return ((cpuSecondsOf(editor.server.pid) - before) * 1000) / count;
  }
  const text = editor.textOf(uri);
  const type = async (round: number) => {
    await editor.change(uri, text.replace(/end\s*$/, `  def added(x), do: inspect(x + ${round})\nend\n`));
    await editor.pull(uri);
  };
  // The first keystroke fills the caches of the analysis.
  await type(keystrokes);
  const keystroke = await cpuMsOf(keystrokes, type);
  await editor.save(uri);
  const findings = (await editor.diagnostics(uri)).map(({ range }) => range.start);
  const lines = text.split('\n');
  const spread = lines.map(({ length }, line): Position => ({ line, character: Math.floor(length / 2) }));
  const hover = (at: Position) => editor.hover(uri, at);
  const moveCaret = (at: Position) => editor.codeActions(uri, { start: at, end: at }, { triggerKind: CodeActionTriggerKind.Automatic });
  console.log(`  ${path.basename(uri)}, ${lines.length} lines`);
  for (const [what, ask] of [
    ['a hover', hover],
    ['a caret move', moveCaret],
  ] as const) {
    const cpuMsAt = (places: readonly Position[]) =>
      cpuMsOf(requests, (round) => ask(places[Math.floor((round * places.length) / requests)]!));
    reportRatio(`    ${what} / a keystroke`, await cpuMsAt(spread), keystroke, 'ms', limit);
    // The first request on a finding prepares its edits, which counts too.
    if (findings.length > 0) reportRatio(`    ${what} on a finding / a keystroke`, await cpuMsAt(findings), keystroke, 'ms', limit);
  }
}
