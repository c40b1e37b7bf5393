/** Tests the progress line in a pseudo-terminal. */
import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import type { Writable } from 'node:stream';
import test from 'node:test';
import { openStatusLine } from '../../cli/src/terminal/status-line';
import { bundle, directory, elapsedSource, outcomeOf } from './netsplit';

const hasTerminal = process.platform === 'linux' && spawnSync('script', ['--version']).status === 0;
const erase = '\r\x1b[K';

/** Runs `netsplit ARGS` in a terminal. Its standard input is a pipe, so the test decides how long it runs. */
function inTerminal(args: string, cwd: string, TERM = 'xterm') {
  const child = spawn('script', ['-qec', `'${process.execPath}' '${bundle}' <&3 ${args}`, '/dev/null'], {
    cwd,
    env: { ...process.env, TERM, NO_COLOR: '1', XDG_CACHE_HOME: cwd },
    stdio: ['pipe', 'pipe', 'pipe', 'pipe'],
  });
  return { child, input: child.stdio[3] as Writable, outcome: outcomeOf(child) };
}

test('a long run shows a progress line and erases it, except with --no-progress, TERM=dumb or a pipe', {
  skip: !hasTerminal,
}, async (t) => {
  const cwd = directory(t, {});
  const check = inTerminal('check --stdin-filename a.ex -', cwd);
  const silent = [inTerminal('doctor - --no-progress', cwd), inTerminal('doctor -', cwd, 'dumb'), inTerminal('doctor - 2>&1 | cat', cwd)];
  // This exceeds the pipe buffer, so once it is written these processes have started, and will have run longer than the next one.
  await Promise.all([check, ...silent].map(({ input }) => new Promise((done) => input.write(`${' '.repeat(500_000)}\n`, done))));
  const doctor = inTerminal('doctor -', cwd);
  doctor.input.write('boot\n');
  await once(doctor.child.stdout!, 'data');
  for (const { input } of [check, doctor, ...silent]) input.end(elapsedSource);

  const drawn = async ({ outcome }: typeof check) => (await outcome).stdout.split(erase);
  const [ofDoctor, ofCheck] = [await drawn(doctor), await drawn(check)];
  assert.deepEqual(ofDoctor.slice(0, 2), ['', 'Reading standard input, 0.0 MB']);
  assert.match(ofDoctor.at(-1) ?? '', /^No known cause in this log.*\r\n$/);
  assert.deepEqual(ofCheck.slice(0, 2), ['', 'Reading the project']);
  assert.match(ofCheck.at(-1) ?? '', /^warning\[clock-wall-elapsed\][\s\S]+1 warning in 1 file\./);
  for (const one of silent) assert.match((await drawn(one)).join('erased'), /^No known cause in this log.*\.\r\n$/);
});

test('the progress line appears after one second, and is truncated to the terminal width', (t) => {
  let now = 0;
  t.mock.method(performance, 'now', () => now);
  const written: string[] = [];
  const line = openStatusLine({ isTTY: true, columns: 8, write: (text: string) => written.push(text) > 0 }, {});
  line?.show('File 1 of 9');
  line?.erase();
  now = 1000;
  line?.show('File\n2 of 9');
  line?.erase();
  assert.deepEqual(written, [`${erase}File 2 `, erase]);
});
