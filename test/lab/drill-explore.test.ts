/** Tests `netsplit drill --explore` on real nodes: which functions it calls or skips, and which bugs the calls reveal. */
import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, test } from 'node:test';
import { locationOfText, shop } from '../support/drill-projects';
import { labEnv, mixExs, temporaryDirectory, writeProject } from '../support/lab';
import { netsplit } from '../support/race';

const lotsSupervisorSpec = '{DynamicSupervisor, name: Lots.Supervisor}';

async function drill(root: string, ...flags: string[]) {
  const { status, stdout, stderr } = await netsplit(root, ['drill', ...flags, '--format', 'json']);
  assert.notEqual(stdout, '', stderr);
  const report = JSON.parse(stdout);
  const found = report.findings?.map(({ severity, rule, drill }: Finding) => `${severity} ${rule} ${drill.path}:${drill.line}`).sort();
  return { status, stderr, report, found, result: report.drills?.[0] };
}

interface Finding {
  severity: string;
  rule: string;
  drill: { path: string; line: number };
}

const callsOf = ({ calls }: { calls: { role: string; text: string }[] }) => calls.map(({ role, text }) => `${role} ${text}`);

/** Writes a project whose functions have external effects. Its library uses an invalid URL and socket, so an accidental call only fails. */
function projectWithEffects() {
  const mark = path.join(temporaryDirectory(), 'mark');
  const root = writeProject({
    ...shop(['effects'], `{Desk, "${mark}"}`),
    'mix.exs': mixExs('shop', { project: 'deps: [{:courier, path: "vendor/courier"}]', application: 'mod: {Shop, []}' }),
    'config/config.exs': 'import Config\nconfig :shop, notifier: Courier\n',
    'vendor/courier/mix.exs': mixExs('courier', { project: 'xref: [exclude: [:httpc]]' }),
    'vendor/courier/lib/courier.ex': `defmodule Courier do
      def format(text), do: String.upcase(text)
      def track(_id), do: request(:no_url)
      def page(server, id), do: GenServer.cast(server, {:page, id})
      defp request(url), do: :httpc.request(url)
    end
    defmodule Courier.Connection do
      use GenServer
      def init(socket), do: {:ok, socket}
      def handle_cast({:page, id}, socket), do: {:noreply, :gen_tcp.send(socket, id)}
    end`,
  });
  return { root, mark };
}

describe('netsplit drill --explore', { concurrency: 3 }, () => {
  test('finds lost state and a stale pid, and saves a drill file that reproduces them', async () => {
    const root = writeProject(shop(['auctions'], lotsSupervisorSpec));
    const first = await drill(root, '--explore', '--scenario', 'kill', '--settle', '4s', '--save', '--history', 'h.json');
    const expected = [
      `warning drill-calls-fail ${locationOfText('auctions', 'def footer')}`,
      `warning drill-state-reset ${locationOfText('auctions', '{:auction, lot}})')}`,
      `warning drill-state-reset ${locationOfText('auctions', '{:tickets, queue}})')}`,
    ];
    assert.deepEqual(
      first.found,
      expected,
      JSON.stringify([first.found, callsOf(first.result), first.result.explored, first.result.scenarios]),
    );
    assert.equal(first.status, 1);
    const details = JSON.stringify(first.result.failures);
    assert.match(details, /before, on node \w: state\.bids: \[3, 2, 1\]".*after, on node \w: state\.bids: \[\]"/);
    assert.match(details, /It followed [^.]*Auction\.open\(.*Auction\.bid\(.*which --explore made up/);
    assert.match(
      JSON.stringify(first.result.explored.dropped),
      /Auction\.appraise\/1","reason":"with made-up arguments it crashes Auction"/,
    );
    assert.doesNotMatch(readFileSync(path.join(root, 'h.json'), 'utf8'), /sesame/);
    assert.deepEqual((await drill(root, '--render', 'h.json')).result, first.result);

    assert.match(
      readFileSync(path.join(root, 'test/netsplit/explored.drill.exs'), 'utf8'),
      /^version 6\n.*\n {2}change Auction\.bid\("K#\{key\}", i\)\n/s,
    );
    const saved = await drill(root);
    assert.deepEqual([saved.found, callsOf(saved.result), saved.result.explored], [first.found, callsOf(first.result), undefined]);
  });

  test('recovered state, a limit, a gauge, local state, replicas and removals cause no false positives', async () => {
    const root = writeProject(shop(['profiles', 'ledger'], `Backup, Ledger, Recent, ${lotsSupervisorSpec}`));
    const { status, found, result } = await drill(root, '--explore', '--scenario', 'kill');
    assert.deepEqual([found, status, result.status], [[], 0, 'passed'], JSON.stringify([result.failures, result.scenarios]));
    assert.match(result.coverage.join('\n'), /Watched for a return to the first state: 6 cluster-wide names/);
    assert.match(result.scenarios[0].notes.join('\n'), /The nodes answer Recent\.pages differently/);
    assert.deepEqual(
      callsOf(result)
        .filter((call) => /Ledger|Chair/.test(call))
        .sort(),
      [
        'read Chair.current()',
        'read Ledger.get(started.id)',
        'read Ledger.kill_count()',
        'remove Ledger.archive(started.id)',
        'start Ledger.post("K#{key}")',
      ],
    );
    assert.deepEqual(
      result.explored.dropped.filter(({ name }: { name: string }) => name.startsWith('Ledger')),
      [
        { name: 'Ledger.copy/1', reason: 'with made-up arguments it crashes Ledger on another node' },
        { name: 'Ledger.wipe/0', reason: 'it removes what all keys share, which would hide a loss' },
      ],
    );
  });

  test('a write through a remote call is a change, and a call is dropped if it hangs, but not if its code loads slowly', async () => {
    const { result } = await drill(writeProject(shop(['flags', 'tariffs'], 'Flags, Tariffs')), '--explore', '--time-budget', '1ms');
    assert.deepEqual(result.explored.dropped, [
      { name: 'Flags.enable_here/1', reason: 'Flags.enable/1 calls it' },
      { name: 'Tariffs.await_update/0', reason: 'it does not return within 2 s' },
    ]);
    const roles = callsOf(result).map((call) => call.split('(')[0]);
    assert.deepEqual(roles.sort(), [
      'change Flags.enable',
      'change Flags.pin',
      'change Flags.set',
      'read Flags.copies',
      'read Tariffs.zones',
    ]);
  });

  test('skips functions with external effects, and generates the same arguments on every run', async () => {
    const { root, mark } = projectWithEffects();
    const unrun = ['--explore', '--time-budget', '1ms'];
    const { result, stderr } = await drill(root, ...unrun, '--no-progress');
    assert.match(stderr, /calls 7 functions[^\n]*\n\s+Desk\.archive\/0\n/);
    assert.deepEqual(
      result.explored.leftOut.map(({ name, reason }: { name: string; reason: string }) => `${name}: ${reason}`),
      [
        'Desk.notify/1: it can reach an HTTP client (:httpc.request)',
        'Desk.page/1: it can reach a socket (:gen_tcp.send)',
        'Desk.remotely/1: it can reach an HTTP client (:httpc.request)',
        'Desk.track/1: it can reach an HTTP client (:httpc.request)',
      ],
    );
    assert.deepEqual(result.explored.dropped, [
      { name: 'Desk.archive/0', reason: `it meets the fence: it tries to write in ${path.dirname(mark)}` },
      { name: 'Desk.clear/0', reason: 'it removes what all keys share, which would hide a loss' },
      {
        name: 'Desk.print/1',
        reason: `it meets the fence: it tries to run ${execFileSync('which', ['touch'], { encoding: 'utf8' }).trim()}`,
      },
    ]);
    assert.deepEqual(callsOf(result).sort(), [
      'change Desk.label("K#{key}")',
      'change Desk.shelve(%{"row" => key}, {i, i}, :left)',
      'change Desk.weigh(struct(Desk.Parcel, grams: key, id: "K#{key}"), :air)',
      'read Desk.notes()',
    ]);
    assert.deepEqual((await drill(root, ...unrun)).result.calls, result.calls);

    const listed = await drill(root, '--explore-list', '--explore-with', 'Desk.archive', '--explore-without', 'Desk.weigh/2,Desk.shelve');
    assert.deepEqual(
      [listed.status, listed.report.functions],
      [0, ['Desk.archive/0', 'Desk.clear/0', 'Desk.label/1', 'Desk.notes/0', 'Desk.print/1']],
    );
    const wrong = await netsplit(root, ['drill', '--explore', '--explore-without', 'Desk.wiegh']);
    assert.equal(wrong.status, 2);
    assert.match(wrong.stderr, /`Desk\.wiegh` is no module or public function/);
    assert.ok(!existsSync(mark));
  });

  test('on a terminal, calls nothing until the user confirms, and remembers the confirmation', {
    skip: process.platform !== 'linux',
  }, async () => {
    const { root, mark } = projectWithEffects();
    const answering = async (answer: string) => {
      const env = { ...labEnv, NODE: process.execPath, CLI: path.resolve('dist/cli.js') };
      const command = '"$NODE" "$CLI" drill --explore --explore-with Desk.print --allow-program touch --time-budget 1ms';
      const child = spawn('script', ['-qec', command, '/dev/null'], { cwd: root, env });
      let [output, wasAsked] = ['', false];
      child.stdout.on('data', (chunk) => {
        output += chunk;
        if (wasAsked || !output.includes('Call them?')) return;
        wasAsked = true;
        child.stdin.write(`${answer}\n`);
      });
      await once(child, 'close');
      return [wasAsked, existsSync(mark)];
    };
    assert.deepEqual(
      [await answering(''), await answering('y'), await answering('')],
      [
        [true, false],
        [true, true],
        [false, true],
      ],
    );
  });
});
