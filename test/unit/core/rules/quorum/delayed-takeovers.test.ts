/** Not a Markdown case: the growth test would pair 1,000 timers with 1,000 claims, which exceeds the step budget. */

import assert from 'node:assert/strict';
import test from 'node:test';
import { createExtractor } from '../../../../../core/elixir/extract';
import { takeoversIn } from '../../../../../core/rules/quorum/analysis/takeovers';

const extract = await createExtractor();

const serverRecording = (field: string): string => `defmodule Roles do
  use GenServer
  def handle_info({:check, other}, state) do
    if Node.ping(state.leader) == :pang do
      Process.send_after(self(), :promote, 500)
      {:noreply, %{state | ${field}: other}}
    end
  end
  def handle_info(:promote, state), do: {:noreply, %{state | role: :leader, leader: node()}}
end`;

test('a timer is a takeover if its branch records the old leader, but not a new one', () => {
  const counts = ['old_leader', 'leader'].map((field) => takeoversIn(extract('lib/roles.ex', serverRecording(field))).length);
  assert.deepEqual(counts, [1, 0]);
});
