/**
 * Tests `bin/shop rpc "$(netsplit doctor --probe)" | netsplit doctor -` on three nodes of a real release. The tests share the nodes and run
 * in order.
 */
import assert from 'node:assert/strict';
import type { ChildProcess } from 'node:child_process';
import { tmpdir } from 'node:os';
import { after, before, describe, test } from 'node:test';
import type { Diagnosis } from '../../doctor/diagnosis';
import { netsplit } from '../cli/netsplit';
import { freePort } from '../support/free-port';
import { withRa } from '../support/ra';
import { run } from './beam';
import { buildRelease, cookie, nodeName, waitForOutput } from './probe/release';

const doctor = (args: readonly string[], input = '') => netsplit(['doctor', ...args], { input, cwd: tmpdir() });
const script = (await doctor(['--probe'])).stdout;
const [a, b, c, d] = ['a', 'b', 'c', 'd'].map(nodeName);

async function diagnose(output: string): Promise<Diagnosis & { readonly ids: readonly string[] }> {
  assert.doesNotMatch(output, new RegExp(`${cookie}|cookie_of_the_cut|api-key|warning:`));
  const { status, stdout, stderr } = await doctor(['-', '--no-project', '--format', 'json'], output);
  assert.match(
    stderr,
    /^netsplit: (?:No cause found in the running cluster\. Checked \d of \d nodes? that the probe saw.*|.*\d causes?)\.\n$/,
  );
  const diagnosis: Diagnosis = JSON.parse(stdout);
  assert.equal(status, diagnosis.causes.length > 0 ? 1 : 0);
  return { ...diagnosis, ids: diagnosis.causes.filter(({ likelihood }) => likelihood !== 'possible').map(({ id }) => id) };
}

test('the probe script is formatted', () => {
  run('mix', ['format', '--check-formatted', 'doctor/probe/probe.exs'], '.');
});

describe('a release with Mnesia and :ra', withRa, () => {
  let release: Awaited<ReturnType<typeof buildRelease>>;
  let nodes: readonly ChildProcess[];
  const probe = (name: string) => release.rpc(name, script);

  before(async () => {
    release = await buildRelease();
    nodes = await Promise.all(['a', 'b', 'c'].map((name) => release.start(name)));
    await release.rpc('a', `Shop.form([:"${a}", :"${b}", :"${c}"])`);
  });
  after(() => release.stop());

  test('the probe finds nothing on a healthy cluster, from a remote shell and by rpc in either kind of quotes', async () => {
    const shell = release.shell('a');
    await waitForOutput(shell, `iex(${a})`);
    const pasted = waitForOutput(shell, 'pasted: 2');
    shell.stdin?.write(`${script}\nIO.puts("pasted: #{1 + 1}")\n`);
    const outputs = [await pasted];
    for (const quote of ['"', "'"]) outputs.push(await release.sh('b', `${release.bin} rpc ${quote}${script}${quote}`));
    for (const output of [...outputs, outputs.join('')]) {
      const { causes, nodes: views } = await diagnose(output);
      assert.deepEqual(causes, []);
      assert.deepEqual(views, [
        { name: a, sees: [b, c], notes: ['leader of stock'] },
        { name: b, sees: [a, c], notes: [] },
        { name: c, sees: [a, b], notes: [] },
      ]);
    }
    assert.match(outputs[1] ?? '', /"part":"reach"/);
    for (const key of ['max_fds', 'fd_count', 'schedulers', 'port_count', 'process_limit', 'atom_count'])
      assert.match(outputs[1] ?? '', new RegExp(`"${key}":[1-9]`));
    assert.doesNotMatch(outputs.join(''), /"failed":/);
    assert.match((await doctor(['-'], outputs[0])).stdout, /a@127.0.0.1: sees b@127.0.0.1, c@127.0.0.1; leader of stock/);
    const truncated = await doctor(['-'], outputs[1]?.slice(0, 2000));
    assert.deepEqual([truncated.status, truncated.stdout], [2, '']);
    assert.match(truncated.stderr, /output is truncated/);
  });

  test('the probe times out a hanging call, and leaves no process, message, variable or application behind', async () => {
    const { length } = (
      await release.rpc(
        'a',
        `others = Node.list()
         state = fn -> {Node.list(), Application.started_applications(), Process.info(self(), [:messages, :trap_exit, :links])} end
         before = state.()
         server = :erpc.call(:"${b}", Process, :whereis, [:application_controller])
         :sys.suspend(server)
         {:ok, []} = Code.eval_string(Base.decode64!("${Buffer.from(script).toString('base64')}"))
         callers = for node <- [node() | others], do: :erpc.call(node, Shop, :await_no_calls, [])
         :sys.resume(server)
         {[:ok, :ok, :ok], ^before} = {callers, state.()}`,
      )
    ).match(/"error":"timeout"/g)!;
    assert.equal(length, 1);
  });

  test('the probe detects a suspended net_kernel, and the confirmation command runs', async () => {
    await release.rpc('a', `:sys.suspend({:net_kernel, :"${c}"})`);
    try {
      const { ids, causes } = await diagnose(await probe('a'));
      assert.deepEqual(ids, ['process-blocked']);
      assert.match(await release.rpc('a', `IO.inspect(${causes[0]?.confirm.command})`), /:suspend_loop/);
    } finally {
      await release.rpc('a', `:sys.resume({:net_kernel, :"${c}"})`);
    }
  });

  test('the probe detects a :global lock that is still held', async () => {
    const output = await release.rpc('a', `true = :global.set_lock({:global, self()})\n${script}`);
    const { ids, causes } = await diagnose(output);
    assert.deepEqual(ids, ['global-lock-held']);
    const confirm = `true = :global.set_lock({:global, self()})\nIO.inspect((${causes[0]?.confirm.command}))`;
    assert.match(await release.rpc('a', confirm), /current_stacktrace/);
  });

  test('the probe detects a frozen node', async () => {
    nodes[2]?.kill('SIGSTOP');
    const output = await probe('a').finally(() => nodes[2]?.kill('SIGCONT'));
    const { ids, nodes: views, unknown } = await diagnose(output);
    assert.deepEqual(ids, ['node-not-responding']);
    assert.deepEqual(views?.[2], { name: c, notes: ['does not answer'] });
    assert.match(unknown.join(), /only part of the cluster/);
  });

  test('probing one side of a cut shows absent nodes, and probing both shows two leaders', async () => {
    await release.rpc('a', 'Shop.isolate()');
    await release.rpc('b', `Shop.take_over(:"${c}")`);
    const [minority, majority] = await Promise.all([probe('a'), probe('b')]);
    const { ids, unknown } = await diagnose(majority);
    assert.deepEqual(ids, ['expected-node-absent']);
    assert.match(unknown.join(), /no answer from a@127.0.0.1/);
    assert.ok((await diagnose(minority)).ids.includes('ra-no-majority'));
    assert.deepEqual((await diagnose(minority + majority)).ids, [
      'peer-cookie-set',
      'cluster-partitioned',
      'ra-two-leaders',
      'ra-no-majority',
      'mnesia-diverged',
      'global-name-held-twice',
    ]);
  });

  test('the probe detects differing ports of nodes without epmd, and prints their kernel settings', async () => {
    const [first, second] = [String(await freePort()), String(await freePort())];
    await Promise.all([
      release.start('e', `-erl_epmd_port ${first}`),
      release.start('f', `-erl_epmd_port ${second} -kernel net_setuptime 9 inet_dist_connect_options [{nodelay,true}]`),
    ]);
    const output = (await Promise.all([probe('e'), probe('f')])).join('');
    assert.match(output, new RegExp(`"listens":${second}`));
    assert.match(output, /"net_setuptime":"9"/);
    assert.match(output, /"inet_dist_connect_options":"\[nodelay: true\]"/);
    const { ids, causes } = await diagnose(output);
    assert.equal(ids[0], 'distribution-ports-differ');
    assert.match(JSON.stringify(causes[0]?.evidence), new RegExp(`dials port ${first}, but f@127.0.0.1 listens on port ${second}`));
  });

  test('the probe detects a hidden node, clock skew and differing tick times', async () => {
    await release.start('d', '-hidden -kernel net_ticktime 90', ['faketime', '-m', '--exclude-monotonic', '-f', '+30s']);
    await release.rpc('d', `true = Node.connect(:"${b}")`);
    const { ids, causes } = await diagnose(await probe('b'));
    for (const id of ['node-hidden', 'tick-times-differ', 'clock-skew']) assert.ok(ids.slice(0, 3).includes(id), ids.join());
    assert.match(causes.find(({ id }) => id === 'clock-skew')?.evidence[0]?.text ?? '', new RegExp(`^The clock of ${d} is \\S+ s ahead`));
  });
});
