/** Tests the agent against library APIs that differ between versions. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import test from 'node:test';
import { labEnv } from '../support/lab';
import { recentPath, skipRecent } from '../support/recent-elixir';

function evaluate(modules: readonly string[], script: string, env = {}): string {
  const files = modules.flatMap((name) => ['-r', `lab/agent/lib/netsplit/${name}.ex`]);
  return execFileSync('elixir', [...files, '-e', script], { env: { ...labEnv, ...env }, encoding: 'utf8', stdio: 'pipe' });
}

test("a stub's JSON response is decoded without Jason, which Req 0.8 does not depend on", { skip: skipRecent }, () => {
  const conn = '%{status: 200, resp_headers: [{"content-type", "application/json; charset=utf-8"}], resp_body: "[1]"}';
  assert.equal(evaluate(['outside'], `IO.inspect(elem(Netsplit.Outside.response(${conn}), 1).body)`, { PATH: recentPath }), '[1]\n');
});

test("a retry through `perform_job/3` increments the job's attempt (Oban before 2.19)", () => {
  const script = `defmodule Oban.Job, do: defstruct(id: nil, attempt: 0, max_attempts: 20)
    alias Netsplit.Race.{Pause, Retry}
    :ets.new(Pause.Run, [:named_table])
    Pause.put_in_run(:run, 1)
    Pause.put_in_run(:retry, ["a"])
    Process.put(:netsplit_root, {1, :b})
    options = Retry.perform_job(:perform_job, [Worker, %{}, [max_attempts: 2]], fn _, _, options -> options end)
    IO.inspect({options[:attempt], Pause.get_in_run({:job, :b})})`;
  assert.equal(evaluate(['job', 'race/pause', 'race/retry'], script), '{2, :retried}\n');
});
