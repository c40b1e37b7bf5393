import assert from 'node:assert/strict';
import test from 'node:test';
import { temporaryDirectory } from '../support/lab';
import { netsplit } from '../support/race';
import { followGuide, type Replacement, replaceIn, saveDraft } from '../support/rooms';
import { copyGuests } from './guests';

test('docs/second-node.md leads from the finding to Fixed, on the real LiveView and with the default scenarios', async () => {
  const cwd = temporaryDirectory();
  await followGuide(cwd, [], copyGuests(cwd, 'examples/rooms'));
});

const libraries: Readonly<Record<string, Record<'room' | 'application', readonly Replacement[]>>> = {
  syn: {
    room: [['{:via, Registry, {Rooms.Registry,', '{:via, :syn, {:rooms,']],
    application: [['children = [', ':syn.add_node_to_scopes([:rooms])\n    children = [']],
  },
  horde: {
    room: [
      ['{:via, Registry,', '{:via, Horde.Registry,'],
      ['case DynamicSupervisor.', 'case Horde.DynamicSupervisor.'],
    ],
    application: [
      ['{Registry,', '{Horde.Registry, members: :auto,'],
      ['{DynamicSupervisor,', '{Horde.DynamicSupervisor, members: :auto, strategy: :one_for_one,'],
    ],
  },
};

for (const [library, { room, application }] of Object.entries(libraries))
  test(`the drafted drills pass with ${library}, which need not keep the older room, only if the room loads its state`, async () => {
    const cwd = temporaryDirectory();
    const env = copyGuests(cwd, 'examples/rooms');
    await saveDraft(cwd);
    replaceIn(cwd, 'mix.exs', ['extra_applications: [', `extra_applications: [:${library}, `]);
    replaceIn(cwd, 'lib/rooms/application.ex', ...application);
    replaceIn(
      cwd,
      'lib/rooms/room.ex',
      ...room,
      ['GenServer.start_link(__MODULE__, name, name: via(name))', 'with({:error, {:already_started, _}} <- $&, do: :ignore)'],
      ['{:error, {:already_started, room}} -> {:ok, room}', ':ignore -> {:ok, GenServer.whereis(via(name))}'],
    );
    const losing = await netsplit(cwd, ['drill'], { env });
    assert.match(losing.stdout, /The heal kept the younger Rooms\.Room/, losing.stdout + losing.stderr);

    replaceIn(cwd, 'mix.exs', ['extra_applications: [', 'extra_applications: [:mnesia, ']);
    replaceIn(cwd, 'lib/rooms/application.ex', ['children = [', ':mnesia.create_table(:messages, [])\n    children = [']);
    replaceIn(cwd, 'lib/rooms/room.ex', ['messages: []', 'messages: :mnesia.dirty_read(:messages, name)']);
    const { stdout, stderr } = await netsplit(cwd, ['drill'], { env });
    assert.match(stdout, /loaded_state\?\(&1\) returned true[\s\S]*All 3 drills passed/, stdout + stderr);
  });
