/** The drills that `netsplit drill --finding` drafts for `state-on-one-node`, on real nodes. */
import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { temporaryDirectory, writeProject } from '../support/lab';
import { netsplit } from '../support/race';
import { copyRoomsWithoutHex, followGuide } from '../support/rooms';

const room = 'lib/rooms/room.ex';
const finding = `${room}:11`;

/** Returns a copy of the example, with replacements in its room that leave the finding at its line. */
function rooms(...replacements: readonly (readonly [string, string])[]): string {
  const cwd = temporaryDirectory();
  copyRoomsWithoutHex(cwd);
  edit(cwd, ...replacements);
  return cwd;
}

function edit(cwd: string, ...replacements: readonly (readonly [string, string])[]): void {
  for (const [before, after] of replacements) {
    const text = readFileSync(path.join(cwd, room), 'utf8');
    assert.ok(text.includes(before), before);
    writeProject({ [room]: text.replace(before, after) }, cwd);
  }
}

async function drill(cwd: string, status: number, ...args: readonly string[]): Promise<string> {
  const outcome = await netsplit(cwd, ['drill', ...args]);
  assert.equal(outcome.status, status, outcome.stdout + outcome.stderr);
  return outcome.stdout + outcome.stderr;
}

test('docs/second-node.md leads from the finding to Fixed', () => followGuide(rooms(), ['--scenario', 'steps']));

test('a starter that makes the key: b does not find the room, until it has a cluster-wide name', async () => {
  const cwd = rooms(
    ['def open(name) do', 'def open(_title) do\n    name = "r#{:rand.uniform(1_000_000)}"'],
    ['{:ok, room} -> {:ok, room}', '{:ok, _room} -> {:ok, name}'],
  );
  const printed = await drill(cwd, 1, '--finding', finding);
  assert.match(printed, /Rooms\.Room "r\d+" runs on a, but b does not find it\.\n +--> lib\/rooms\/room\.ex:11:/);
  assert.match(printed, /Add `--save`/);
  assert.equal(existsSync(path.join(cwd, 'test')), false);

  await drill(cwd, 1, '--finding', finding, '--save');
  edit(cwd, ['{:via, Registry,', '{:via, :global,']);
  assert.match(await drill(cwd, 0), /The drill passed/);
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
