/** Runs a counter with concurrent callers, before and after the edit that uses its store's versioned read and write. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { directory } from '../cli/netsplit';
import { resultsOfSuggestions } from '../support/suggestions';
import { findingsOf, mixFile } from '../support/variations';
import { agentStore, counter, serverStore, tableStore } from '../support/versioned-stores';
import { elixir, run } from './beam';

/** Takes 2,000 of 2,000 seats. A suspended store gets the first read of every caller before any write, so that they all collide. */
const script = `
  {:ok, store} = Depot.Store.start_link([])
  :ok = Depot.Store.put(:gala, 2_000)

  if is_pid(store), do: :sys.suspend(store)

  callers = for _ <- 1..20, do: Task.async(fn -> for _ <- 1..100, do: :ok = Depot.Seats.take(:gala) end)

  if is_pid(store) do
    waiting = fn -> Process.info(store, :message_queue_len) == {:message_queue_len, 20} end
    Enum.find(Stream.repeatedly(waiting), & &1)
    :sys.resume(store)
  end

  Task.await_many(callers, :infinity)
  IO.write(Depot.Store.get(:gala))
`;

for (const [name, store] of Object.entries({ 'an Agent': agentStore, 'a GenServer': serverStore, 'a table': tableStore })) {
  test(`after its edit, a counter in ${name} loses no update`, (t) => {
    const seatsLeftWith = (seats: string): number => {
      const cwd = directory(t, { 'seats.ex': seats, 'store.ex': store });
      run('elixirc', ['--warnings-as-errors', 'seats.ex', 'store.ex'], cwd);
      return Number(elixir(cwd, '-e', script));
    };
    const path = 'lib/seats.ex';
    const project = { ...mixFile(), 'lib/store.ex': store, [path]: counter };
    const [finding] = findingsOf('kv-get-then-put', project);
    assert.ok(finding);
    const [edit] = resultsOfSuggestions(finding, { path, project }, counter);
    // A table cannot be suspended, so its callers may not collide.
    if (store !== tableStore) assert.ok(seatsLeftWith(counter) >= 19);
    assert.equal(seatsLeftWith(edit?.files[path] ?? ''), 0);
  });
}
