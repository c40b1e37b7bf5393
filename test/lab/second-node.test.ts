/** The drills that `netsplit drill --finding` drafts for `state-on-one-node`, on real nodes. */
import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { temporaryDirectory } from '../support/lab';
import { netsplit } from '../support/race';
import { copyRoomsWithoutHex, followGuide, type Replacement, replaceIn, saveDraft } from '../support/rooms';

const room = 'lib/rooms/room.ex';
const finding = `${room}:11`;

/** Returns a copy of the example, with replacements in its room that leave the finding at its line. */
function rooms(...replacements: readonly Replacement[]): string {
  const cwd = temporaryDirectory();
  copyRoomsWithoutHex(cwd);
  replaceIn(cwd, room, ...replacements);
  return cwd;
}

async function drill(cwd: string, status: number, ...args: readonly string[]): Promise<string> {
  const outcome = await netsplit(cwd, ['drill', ...args]);
  assert.equal(outcome.status, status, outcome.stdout + outcome.stderr);
  return outcome.stdout + outcome.stderr;
}

test('docs/second-node.md leads from the finding to Fixed', () => followGuide(rooms(), ['--scenario', 'steps']));

test('a :global name on a temporary child shares the room, but fails the drills of a crash and of a heal', async () => {
  const cwd = rooms();
  await saveDraft(cwd);
  replaceIn(cwd, room, ['{:via, Registry,', '{:via, :global,'], ['use GenServer', 'use GenServer, restart: :temporary']);
  const printed = await drill(cwd, 1);
  assert.match(printed, /one process for each key\n +passed/);
  assert.match(printed, /failed +steps .*Rooms\.Room is not restarted after a crash/);
  assert.match(
    printed,
    /The heal kept the younger Rooms\.Room\. This drill suits state that lives only in the process, and can be deleted/,
  );
});

test('a starter that makes the key: b does not find the room, until it has a cluster-wide name', async () => {
  const cwd = rooms(
    ['def open(name) do', 'def open(_title) do\n    name = "r#{:rand.uniform(1_000_000)}"'],
    ['{:ok, room} -> {:ok, room}', '{:ok, _room} -> {:ok, name}'],
  );
  const printed = await drill(cwd, 1, '--finding', finding);
  assert.match(printed, /Rooms\.Room "r\d+" runs on a, but b does not find it\.\n +--> lib\/rooms\/room\.ex:11:/);
  assert.match(printed, /Add `--save`/);
  assert.equal(existsSync(path.join(cwd, 'test/netsplit')), false);

  await saveDraft(cwd);
  replaceIn(cwd, room, ['{:via, Registry,', '{:via, :global,']);
  assert.match(await drill(cwd, 0), /All 2 drills passed/);
});

test('a draft whose made-up key crashes the process is inconclusive', async () => {
  const cwd = rooms(['%{name: name, messages: []}', '%{name: String.to_integer(name), messages: []}']);
  const printed = await drill(cwd, 2, '--finding', finding);
  assert.match(printed, /^Inconclusive: .*The call started no Rooms\.Room/m);
  assert.doesNotMatch(printed, /\[drill-/);
});

test('a drill that passes names the finding that it did not test', async () => {
  const printed = await drill(rooms(), 0, '--scenario', 'boot', '--nodes', '2');
  assert.ok(printed.includes(`Not tested: the finding state-on-one-node of Rooms.Room. \`netsplit drill --finding ${finding}\``), printed);
});

test('a draft with a placeholder is saved on request, and does not run; a line without a finding names the right one', async () => {
  const cwd = rooms(['def open(name) do', 'def open(<<name::binary>>) do']);
  assert.match(await drill(cwd, 2, '--finding', finding), /Add `--save`, and replace each TODO/);
  assert.match(await drill(cwd, 2, '--finding', finding, '--save'), /Replace each TODO in test\/netsplit\/rooms_room\.drill\.exs/);
  assert.match(readFileSync(path.join(cwd, 'test/netsplit/rooms_room.drill.exs'), 'utf8'), /Rooms\.Room\.open\(raise\("TODO/);
  assert.match(await drill(cwd, 2, '--finding', `${room}:1`), /Lines of this file that have one: 11\./);
});
