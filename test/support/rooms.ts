/** `examples/rooms`, and the guide that follows it. */
import assert from 'node:assert/strict';
import { cpSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { git } from '../cli/netsplit';
import { shows, stepsOf } from './console-blocks';
import { netsplit } from './race';

/** Copies the example's room, page and supervision tree, with stand-ins for its Hex packages. */
export function copyRoomsWithoutHex(folder: string): void {
  cpSync('test/fixtures/rooms-without-hex', folder, { recursive: true });
  for (const file of ['.netsplit.json', '.gitignore', 'lib/rooms/application.ex', 'lib/rooms/room.ex', 'lib/rooms/room_live.ex'])
    cpSync(path.join('examples/rooms', file), path.join(folder, file));
}

export type Replacement = readonly [before: string, after: string];

export function replaceIn(cwd: string, file: string, ...replacements: readonly Replacement[]): void {
  for (const [before, after] of replacements) {
    const text = readFileSync(path.join(cwd, file), 'utf8');
    assert.ok(text.includes(before), before);
    writeFileSync(path.join(cwd, file), text.replace(before, after));
  }
}

/** Saves the drills of the room's finding. They do not run, since the draft is saved before the lab finds that it has no Elixir. */
export async function saveDraft(cwd: string): Promise<void> {
  await netsplit(cwd, ['drill', '--finding', 'lib/rooms/room.ex:11', '--save'], { env: { PATH: '' } });
  assert.ok(existsSync(path.join(cwd, 'test/netsplit/rooms_room.drill.exs')));
}

export function commitAll(cwd: string): void {
  git(cwd, 'init', '-q');
  git(cwd, 'add', '.');
  git(cwd, 'commit', '-q', '-m', 'Begin');
}

/**
 * Runs the commands of docs/second-node.md in a copy of the example, and compares their output with the page. It leaves out `review`, whose
 * output needs a terminal, and `decide`, which adds a Hex package: test/cli/manual.test.ts runs those.
 */
export async function followGuide(cwd: string, verifyFlags: readonly string[], env: Readonly<Record<string, string>> = {}): Promise<void> {
  commitAll(cwd);
  const blocks = readFileSync('docs/second-node.md', 'utf8').match(/(?<=^```console\r?\n)[\s\S]*?(?=^```)/gm) ?? assert.fail();
  const statuses: string[] = [];
  for (const { command, words, shown } of blocks.flatMap(stepsOf)) {
    const [program, name = '', ...args] = words;
    if (program === 'cd' || name === 'review' || name === 'decide') continue;
    const { status, stdout, stderr } = await netsplit(cwd, [name, ...args, ...(name === 'verify' ? verifyFlags : [])], { env });
    assert.ok(shows(shown, stdout), `$ ${command}\n${stdout}${stderr}`);
    statuses.push(`${name} ${status}`);
  }
  assert.deepEqual(statuses, ['drill 1', 'check 0', 'drill 1', 'verify 0']);
}
