/** Follows docs/tutorial.md in a terminal, with `mix netsplit` from an archive. */
import assert from 'node:assert/strict';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { writeMixArchive } from '../../scripts/bundling/mix';
import { temporaryDirectory, writeProject } from './lab';
import { assertSucceeds, type Env, inTerminal, packageIn } from './mix-package';

/**
 * Runs each command, makes each edit, and compares each output with the page. A command must fail exactly where the page shows a finding.
 * `replaces` returns true for a command that must not run here. Returns the commands that ran.
 */
export async function followTutorial(env: Env, replaces: (command: string, cwd: string) => boolean): Promise<readonly string[]> {
  let cwd = path.join(temporaryDirectory(), 'clone');
  cpSync('examples/gifts', path.join(cwd, 'examples/gifts'), { recursive: true });
  assert.equal(writeMixArchive(packageIn(cwd), path.join(cwd, 'netsplit.ez'), env), undefined);
  assertSucceeds('mix archive.install --force netsplit.ez', cwd, env);

  const ran: string[] = [];
  // The cluster has a project of its own, which test/hex/snippet-cluster.test.ts follows. The review needs an assistant.
  const page = readFileSync('docs/tutorial.md', 'utf8').replace(/^## \d+\. (?:Start three nodes|Review a change).*?(?=^## )/gms, '');
  const [, snippetFile = ''] = /create `(\S+)`/.exec(page) ?? [];
  const blocks = [...page.matchAll(/^```(\w+)\n([\s\S]*?)\n```$/gm)];
  for (const [index, [, language, text = '']] of blocks.entries()) {
    if (language === 'diff') edit(cwd, text);
    if (language === 'elixir') writeProject({ [snippetFile]: `${text}\n` }, cwd);
    if (language !== 'sh') continue;
    const commands = text.split(/(?<!\\)\n/);
    const [, next, output = ''] = blocks[index + 1] ?? [];
    for (const command of commands) {
      if (command.startsWith('cd ')) cwd = path.resolve(cwd, command.slice(3));
      else if (!replaces(command, cwd)) {
        await run(command, next === 'text' && command === commands.at(-1) ? output : '', cwd, env);
        ran.push(command);
      }
    }
  }
  return ran;
}

const unwrapped = (text: string) => text.replace(/\s+/g, ' ').trim();

async function run(command: string, shown: string, cwd: string, env: Env): Promise<void> {
  const { status, seen } = await inTerminal(command, cwd, env).ended;
  const printed = stripVTControlCharacters(seen);
  assert.equal(status, /^(?:error|warning)\[/.test(shown) ? 1 : 0, `${command}\n${printed}`);
  let rest = unwrapped(printed);
  for (const part of shown.split(/[\n…]/).map(unwrapped)) {
    assert.ok(rest.includes(part), `${command} does not print: ${part}\n${printed}`);
    rest = rest.slice(rest.indexOf(part) + part.length);
  }
}

function edit(cwd: string, diff: string): void {
  const [, name = '', before = '', after = ''] = /^--- (.*)\n-(.*)\n\+(.*)$/.exec(diff) ?? assert.fail(diff);
  const text = readFileSync(path.join(cwd, name), 'utf8');
  assert.ok(text.includes(before), before);
  writeFileSync(path.join(cwd, name), text.replace(before, after));
}
