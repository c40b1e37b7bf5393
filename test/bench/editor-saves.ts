/** Measures the server's CPU time and memory after *Check All Files*, in a copy of an application. Reads both from Linux's `/proc`. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { FileChangeType } from 'vscode-languageserver/node';
import { lintWorkspace, type WorkspaceSummary } from '../../core/workspace/protocol';
import { startEditor, uriOf } from '../lsp/editor';
import { problemsOf } from '../lsp/problems';
import { nodeIpcOf, stdioWith, type Transport } from '../lsp/transports';
import { copyOf, cpuSecondsOf, megabytesOf } from './editor-server';

const editsPerSave = 100;

/** Makes a server's clock count CPU time, so that a busy machine does not cut a scan short at its time limit. */
const cpuClockScript = 'performance.now = () => process.cpuUsage().user / 1000';

/** The servers do each step at the same time, so under the same load. The build at `against` skips the long run of edits. */
export async function measureSaves(application: string, against: string | undefined, edits: number): Promise<void> {
  if (process.platform !== 'linux') return console.log('Saves are measured only under Linux.');
  const ending: (() => unknown)[] = [];
  const { NODE_OPTIONS = '' } = process.env;
  process.env.NODE_OPTIONS = `${NODE_OPTIONS} --import=data:text/javascript,${encodeURIComponent(cpuClockScript)}`;
  try {
    const start = (name: string, transport: Transport) => startSession(name, transport, application, (end) => void ending.unshift(end));
    const own = [
      await start('as in VS Code', nodeIpcOf(path.resolve('dist/server.js'))),
      await start('netsplit lsp', stdioWith([path.resolve('dist/cli.js'), 'lsp'])),
    ] as const;
    const all = against ? [...own, await start(path.basename(against), nodeIpcOf(path.resolve(against, 'dist/server.js')))] : own;
    printRow(
      `Node ${process.versions.node}: CPU time, peak memory`,
      all.map(({ name }) => name),
    );
    await measure('first diagnostics', all, (session) => session.openTabs());
    await measure('Check All Files', all, (session) => session.checkAll());
    for (const [tab, file] of own[0].tabs.entries()) {
      await measure('20 edits', all, (session) => session.type(tab, 20));
      await measure(`save ${path.basename(file)}`, all, (session) => session.save(tab));
    }
    await measure('close an unchanged tab', all, (session) => session.closeTab());
    await measure(`${edits} edits, saved every ${editsPerSave}`, own, async (session) => {
      for (let done = 0; done < edits; done += editsPerSave) {
        const tab = (done / editsPerSave) % session.tabs.length;
        await session.type(tab, Math.min(editsPerSave, edits - done));
        await session.save(tab);
      }
    });
    assert.deepEqual(own[0].messages(), own[1].messages());
  } finally {
    process.env.NODE_OPTIONS = NODE_OPTIONS;
    for (const end of ending) await end();
  }
}

type Session = Awaited<ReturnType<typeof startSession>>;

async function startSession(name: string, transport: Transport, application: string, after: (end: () => unknown) => void) {
  const { root, sources } = copyOf(application, after);
  const editor = await startEditor({ after: (end) => after(end as () => unknown) }, transport, { folders: [uriOf(root)] });
  const problems = problemsOf(editor);
  const read = (file: string): string => readFileSync(path.join(root, file), 'utf8');
  // The largest file, a large one and the median.
  const tabs = [...new Set([0, 0.05, 0.5].map((rank) => sources[Math.floor(rank * sources.length)]!))];
  const unchanged = sources.at(-1)!;
  let typed = 0;
  return {
    name,
    tabs,
    pid: editor.server.pid,
    messages: () =>
      Object.values(problems.all())
        .flatMap((items) => items.map(({ message }) => message))
        .sort(),
    async openTabs() {
      for (const file of [...tabs, unchanged]) await editor.open(uriOf(root, file), read(file));
      // `includeBaseline` waits for the project to load.
      for (const file of tabs)
        await editor.connection.sendRequest('textDocument/diagnostic', { textDocument: { uri: uriOf(root, file) }, includeBaseline: true });
    },
    async checkAll() {
      const [summary] = await Promise.all([editor.connection.sendRequest<WorkspaceSummary>(lintWorkspace, {}), problems.pull()]);
      assert.equal(summary.ended, 'complete');
    },
    /** Adds a function, and changes its body with each edit. */
    async type(tab: number, count: number) {
      const [uri, text] = [uriOf(root, tabs[tab]!), read(tabs[tab]!)];
      const head = `def added_${typed}(x)`;
      for (let edit = 0; edit < count; edit++) {
        await editor.change(uri, text.replace(/end\s*$/, `  ${head}, do: inspect(x + ${typed++})\nend\n`));
        await editor.pull(uri);
      }
    },
    async save(tab: number) {
      const uri = uriOf(root, tabs[tab]!);
      writeFileSync(path.join(root, tabs[tab]!), editor.textOf(uri));
      await Promise.all([editor.save(uri), editor.changeFiles([{ uri, type: FileChangeType.Changed }]), editor.pull(uri)]);
      assert.ok((await problems.pull()).includes(uri), 'The save starts a scan.');
    },
    closeTab: () => Promise.all([editor.close(uriOf(root, unchanged)), problems.pull()]),
  };
}

async function measure(step: string, sessions: readonly Session[], act: (session: Session) => Promise<unknown>): Promise<void> {
  const cells = sessions.map(async (session) => {
    const before = cpuSecondsOf(session.pid);
    await act(session);
    return `${(cpuSecondsOf(session.pid) - before).toFixed(2)} s, ${megabytesOf(session.pid, 'VmHWM').toFixed(0)} MB`;
  });
  printRow(step, await Promise.all(cells));
}

const printRow = (label: string, cells: readonly string[]): void =>
  console.log(label.padEnd(40) + cells.map((cell) => cell.padStart(18)).join(''));
