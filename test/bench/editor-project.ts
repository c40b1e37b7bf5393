/** Measures what the default check of the whole project costs, in a copy of an application. Fails if a ratio is over its limit. */
import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { FileChangeType } from 'vscode-languageserver/node';
import { startEditor, uriOf } from '../lsp/editor';
import { problemsOf } from '../lsp/problems';
import { nodeIpcOf } from '../lsp/transports';
import { type After, copyOf, cpuSecondsOf, median, megabytesOf, timed } from './editor-server';
import { reportRatio } from './ratio';

const [bursts, keysPerBurst, keyIntervalMs] = [5, 5, 150];
/** Longer than the server's pause, so that each burst of keystrokes meets a running scan. */
const burstIntervalMs = 2300;
const rescans = 30;

export async function measureProject(application: string): Promise<void> {
  if (process.platform !== 'linux') return console.log('The whole project is measured only under Linux.');
  const ending: (() => unknown)[] = [];
  const after: After = (end) => void ending.unshift(end);
  const emptyCache = (): string => {
    const home = mkdtempSync(path.join(tmpdir(), 'netsplit-cache-'));
    after(() => rmSync(home, { recursive: true }));
    return home;
  };
  try {
    const { root, sources } = copyOf(application, after);
    // A large file, but not the largest.
    const file = sources[Math.floor(sources.length / 20)]!;
    const start = (cache: string) => startWindow(root, file, cache, after);
    console.log(`${application}, editing ${file}, on Node ${process.versions.node}`);

    const cache = emptyCache();
    const first = await start(cache);
    await first.scanned();
    const firstCpu = first.cpu();
    const second = await start(cache);
    await second.scanned();
    reportRatio('a second start / the first, CPU', second.cpu(), firstCpu, 's', 0.4);
    assert.deepEqual(second.problems.all(), first.problems.all());
    await second.editor.shutdown();

    const cold = await start(emptyCache());
    await measureKeystrokes(cold, first);
    await cold.editor.shutdown();

    const once = [await first.cpuOfSaves(1), await first.cpuOfSaves(1), await first.cpuOfSaves(1)];
    reportRatio('20 saves a second apart / one, CPU', await first.cpuOfSaves(20), median(once), 's', 3);

    const memory: number[] = [];
    for (let round = 0; round < rescans; round++) {
      await first.cpuOfSaves(1);
      memory.push(megabytesOf(first.editor.server.pid, 'VmRSS'));
    }
    const third = rescans / 3;
    reportRatio(
      `memory in the last / the second third of ${rescans} rescans`,
      median(memory.slice(-third)),
      median(memory.slice(third, -third)),
      'MB',
      1.1,
    );

    const before = first.cpu();
    void first.scanned().catch(() => {});
    await delay(10_000);
    console.log(`10 s without a change: ${(first.cpu() - before).toFixed(2)} s of CPU`);
  } finally {
    for (const end of ending) await end();
  }
}

type Window = Awaited<ReturnType<typeof startWindow>>;

/** Starts the server as VS Code does, and opens one file. */
async function startWindow(root: string, file: string, cache: string, after: After) {
  const transport = nodeIpcOf(path.resolve('dist/server.js'), cache);
  const editor = await startEditor({ after: (end) => after(end as () => unknown) }, transport, { folders: [uriOf(root)] });
  const [uri, text, problems] = [uriOf(root, file), readFileSync(path.join(root, file), 'utf8'), problemsOf(editor)];
  await editor.open(uri, text);
  await editor.pull(uri);
  const cpu = (): number => cpuSecondsOf(editor.server.pid);
  let typed = 0;

  /** Changes the body of an added function, and returns the milliseconds until the diagnostics arrive. */
  async function type(): Promise<number> {
    const edited = text.replace(/end\s*$/, `  def added(x), do: inspect(x + ${typed++})\nend\n`);
    return (await timed(() => Promise.all([editor.change(uri, edited), editor.pull(uri)])))[1];
  }

  /** Includes an edit before each save, the pulls of the open file, and every scan until the list is current. */
  async function cpuOfSaves(count: number): Promise<number> {
    const before = cpu();
    let isLastSaved = false;
    const polling = (async () => {
      do await problems.pull();
      while (!isLastSaved);
    })();
    for (let saved = 1; saved <= count; saved++) {
      const second = delay(1000);
      await type();
      writeFileSync(path.join(root, file), editor.textOf(uri));
      await Promise.all([
        editor.refresh(),
        editor.save(uri),
        editor.changeFiles([{ uri, type: FileChangeType.Changed }]),
        editor.pull(uri),
      ]);
      await editor.pull(uri);
      if (saved < count) await second;
    }
    isLastSaved = true;
    await polling;
    return cpu() - before;
  }

  return { editor, problems, cpu, type, cpuOfSaves, scanned: problems.pull };
}

/** Types each keystroke in both windows, in alternating order, so that both meet the same load. */
async function measureKeystrokes(scanning: Window, idle: Window): Promise<void> {
  let isScanned = false;
  const scan = scanning.scanned().then(() => (isScanned = true));
  const pairs: { readonly key: number; readonly during: number; readonly alone: number }[] = [];
  await delay(burstIntervalMs - 2000);
  for (let burst = 0; burst < bursts && !isScanned; burst++) {
    for (let key = 0; key < keysPerBurst; key++) {
      const early = key % 2 === 1 ? await idle.type() : undefined;
      const during = await scanning.type();
      if (!isScanned) pairs.push({ key, during, alone: early ?? (await idle.type()) });
      await delay(keyIntervalMs);
    }
    await delay(burstIntervalMs - keyIntervalMs);
  }
  await scan;
  if (pairs.length === 0) return console.log('The first scan ended before the first keystroke.');
  const medians = (of: typeof pairs) => [median(of.map(({ during }) => during)), median(of.map(({ alone }) => alone))] as const;
  reportRatio(`a keystroke in the first scan / idle, median of ${pairs.length}`, ...medians(pairs), 'ms', 2);
  reportRatio('  only the keystrokes that interrupt the scan', ...medians(pairs.filter(({ key }) => key === 0)), 'ms');
}
