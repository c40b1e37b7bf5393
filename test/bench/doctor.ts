// npm run bench -- doctor: the time and memory that `netsplit doctor` takes for logs of 25 MB and 100 MB.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';

const megabyte = 1_000_000;
const [small, large] = [25, 100] as const;
const maxMegabytes = 300;

/** Linear time gives at most `large / small`, quadratic time its square. */
const maxTimeRatio = (large / small) * 1.5;

const request = (n: number) => `09:14:02.117 request_id=F${n.toString(36)} [info] GET /orders/${n} Sent 200 in ${n % 90}ms`;
const failure = (n: number) => `09:14:02.118 [warning] [libcluster:k8s] unable to connect to :"shop@10.${n % 251}.${n % 241}.${n % 239}"`;
const mixedLogLine = (n: number) => (n % 500 === 0 ? failure(n) : request(n));

const logs: Readonly<Record<string, (n: number) => string>> = {
  'text with pod prefixes': (n) => `[pod/shop-${n % 3}/app] ${mixedLogLine(n)}\n`,
  'Docker JSON with colours': (n) => `${JSON.stringify({ log: `\x1b[22m${mixedLogLine(n)}\x1b[0m\n`, stream: 'stdout' })}\n`,
  'only failures': (n) => `${failure(n)}\n`,
  'one line': (n) => `${mixedLogLine(n)} `,
};

/** The last line of the log, which shows that all of it was read. */
const lastLogLine = "Protocol 'inet_tcp': register/listen error: eaddrinuse";

function* chunksOf(line: (n: number) => string, megabytes: number): Generator<string> {
  for (let n = 0, size = 0; size < megabytes * megabyte;) {
    let chunk = '';
    while (chunk.length < 65_536) chunk += line(n++);
    size += chunk.length;
    yield chunk;
  }
  yield lastLogLine;
}

const printUsageScript = `process.on('exit', () => process.stderr.write(JSON.stringify(process.resourceUsage())))`;

async function measure(line: (n: number) => string, megabytes: number): Promise<{ readonly seconds: number; readonly memory: number }> {
  const preload = `data:text/javascript,${encodeURIComponent(printUsageScript)}`;
  const child = spawn(process.execPath, ['--import', preload, 'dist/cli.js', 'doctor', '-', '--no-project', '--format', 'json']);
  const [stdout, stderr] = await Promise.all([
    text(child.stdout),
    text(child.stderr),
    pipeline(Readable.from(chunksOf(line, megabytes)), child.stdin),
    once(child, 'close'),
  ]);
  assert.equal(JSON.parse(stdout).causes[0].id, 'distribution-port-in-use');
  const { userCPUTime, systemCPUTime, maxRSS }: NodeJS.ResourceUsage = JSON.parse(stderr.slice(stderr.lastIndexOf('\n') + 1));
  return { seconds: (userCPUTime + systemCPUTime) / 1e6, memory: (maxRSS * 1024) / megabyte };
}

/** Prints a Markdown table, and returns whether every log stayed within the limits. */
async function measureDoctor(print: (line: string) => void): Promise<boolean> {
  print(`| Log | CPU, ${small} MB | CPU, ${large} MB | Ratio | Peak memory, ${large} MB |\n| --- | --- | --- | --- | --- |`);
  let isWithinLimits = true;
  for (const [name, line] of Object.entries(logs)) {
    const first = await measure(line, small);
    const { seconds, memory } = await measure(line, large);
    const ratio = seconds / first.seconds;
    print(`| ${name} | ${first.seconds.toFixed(1)} s | ${seconds.toFixed(1)} s | ${ratio.toFixed(1)} | ${Math.round(memory)} MB |`);
    isWithinLimits &&= ratio <= maxTimeRatio && memory < maxMegabytes;
  }
  if (!isWithinLimits) print(`The limits are a ratio of ${maxTimeRatio} and ${maxMegabytes} MB.`);
  return isWithinLimits;
}

process.exitCode = (await measureDoctor(console.log)) ? 0 : 1;
