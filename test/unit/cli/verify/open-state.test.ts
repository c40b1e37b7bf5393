import assert from 'node:assert/strict';
import test from 'node:test';
import type { LabCommandContext } from '../../../../cli/src/lab/command';
import { openStateOf } from '../../../../cli/src/verify/open-state';
import type { StoreResult } from '../../../../lab/two-nodes/result';
import { directory } from '../../../cli/netsplit';

const rooms = `defmodule Rooms do
  def init, do: {:ets.new(:rooms, [:named_table]), :ets.new(:timers, [:named_table])}
  def add(name), do: :ets.insert(:rooms, {name})
  def open?(name), do: :ets.member(:rooms, name)
  def all do
    :rooms
    |> :ets.tab2list()
  end
  def remind(timer), do: :ets.insert(:timers, {self(), timer})
end`;
const page = `defmodule Page do
  use Phoenix.LiveView
  def handle_event("add", name, socket), do: {Rooms.add(name), Rooms.remind(name), socket}
end`;
const at = (line: number) => ({ path: 'lib/rooms.ex', line });

test('a table that passed stays open at each read that no test crossed, and one keyed by self() is never open', async (t) => {
  const root = directory(t, { 'mix.exs': 'defmodule App.MixProject do\nend', 'lib/rooms.ex': rooms, 'lib/page.ex': page });
  const openLines = async (...crossed: readonly number[]) => {
    const stores: readonly StoreResult[] = [
      { name: 'the ETS table :rooms', kind: 'table', status: 'passed', written: at(3), crossedReads: crossed.map(at) },
      { name: 'the ETS table :timers', kind: 'table', status: 'not-crossed', written: at(9) },
    ];
    const open = await openStateOf(root, { ran: 1, onTwoNodes: 1, stores }, {} as LabCommandContext, root, undefined);
    return open.map(({ name, place }) => `${name} ${place.line}`);
  };
  assert.deepEqual(await openLines(4), ['the ETS table :rooms 7']);
  assert.deepEqual(await openLines(4, 7), []);
});
