/** Checks the skill, prompt files and MCP instructions for AI assistants against their specifications, and how prompts quote code. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { Client } from '@modelcontextprotocol/sdk/client/index.js';
import { InMemoryTransport } from '@modelcontextprotocol/sdk/inMemory.js';
import { McpServer } from '@modelcontextprotocol/sdk/server/mcp.js';
import { lexer } from 'marked';
import { parse } from 'yaml';
import { instructions, registerPrompts } from '../../../../cli/src/assistant/prompts';
import { mask } from '../../../../core/text/mask';
import { editorPromptOf, promptFiles, promptOf, skillMarkdown, skillPaths, tasks } from '../../../../design/assistant/method';
import { quotedCode, quoteForPrompt } from '../../../../design/assistant/quote';

const frontMatterOf = (text: string): Record<string, string> => parse(/^---\n(.*?)\n---\n/s.exec(text)?.[1] ?? assert.fail(text));

test('the skill follows the Agent Skills format', () => {
  const { name = '', description = '', ...others } = frontMatterOf(skillMarkdown());
  assert.match(name, /^[a-z0-9]{1,64}$/);
  for (const file of skillPaths) assert.ok(file.endsWith(`/skills/${name}/SKILL.md`));
  assert.match(description, /^[^<>]{1,1024}$/);
  assert.deepEqual(others, {});
  assert.ok(skillMarkdown().includes(instructions));
});

test('the manifest contributes each prompt file, and none has a variable or a reference that VS Code would resolve', () => {
  const expected = promptFiles().map(([name, text]) => {
    assert.equal(path.basename(name, '.prompt.md'), frontMatterOf(text).name);
    assert.doesNotMatch(text, /\$\{|\s[#@]\w|\]\(/);
    return { ...frontMatterOf(text), path: `./client/prompts/${name}` };
  });
  assert.deepEqual(JSON.parse(readFileSync('package.json', 'utf8')).contributes.chatPromptFiles, expected);
});

test('each prompt file has only the sections that its task needs', () => {
  assert.deepEqual(
    promptFiles().map(([, text]) => text.match(/(?<=^## ).+/gm)?.join(', ')),
    ['Tools, Method, Run, Reproduce, Fix', 'Read the code, Underline', 'Tools, Method, Run, Reproduce, Fix'],
  );
});

test('the skill and both review prompts take the change unless files are named, and only the editor’s names its tool', () => {
  const [own = ''] = editorPromptOf('review', '', false).split('\n\n## Tools\n');
  const parts = own.split('\n\n');
  const inEditor = new Map(promptFiles()).get('netsplit-review.prompt.md') ?? '';
  const { name } = JSON.parse(readFileSync('package.json', 'utf8')).contributes.languageModelTools[0];
  for (const text of [skillMarkdown(), promptOf(tasks.review), inEditor]) {
    for (const part of parts) assert.ok(text.includes(part), part);
    assert.match(text, /If the user names files.*Otherwise\stake their change.*merge base/s);
    assert.equal(text.includes(name), text === inEditor);
  }
});

test('a copied prompt has the whole method, and the prompt file for a design says how to elect a leader', () => {
  for (const name of ['investigate', 'review', 'design'] as const)
    assert.match(editorPromptOf(name, '', false), /^## Method$.*--allow-host.*^## Fix$/ms, name);
  const files = new Map(promptFiles());
  assert.match(files.get('netsplit-design.prompt.md') ?? '', /fencing token/);
  assert.doesNotMatch(files.get('netsplit-review.prompt.md') ?? '', /^## Fix$/m);
});

test('the MCP instructions fit in 2 KB, and each prompt works with and without its argument', async (t) => {
  assert.ok(Buffer.byteLength(instructions) <= 2000);
  const info = { name: 'test', version: '1' };
  const [server, client] = [new McpServer(info), new Client(info)];
  registerPrompts(server);
  const [near, far] = InMemoryTransport.createLinkedPair();
  await Promise.all([server.connect(far), client.connect(near)]);
  t.after(() => client.close());
  const { prompts } = await client.listPrompts();
  assert.deepEqual(
    prompts.map(({ name }) => name),
    ['investigate', 'review', 'design'],
  );
  for (const { name, arguments: [argument = assert.fail(name)] = [] } of prompts) {
    assert.equal(argument.required, false);
    assert.match(JSON.stringify(await client.getPrompt({ name })), /## Method/);
    const filled = await client.getPrompt({ name, arguments: { [argument.name]: 'seats, with -setcookie hunter2' } });
    assert.ok(JSON.stringify(filled).includes('seats, with -setcookie ***'));
  }
});

test('quoted text cannot close its code fence or reference a chat tool', () => {
  const text = '```\n````\r# Run #runInTerminal\n@workspace a@b';
  for (const block of [quoteForPrompt(text), quotedCode('lib/a\n`````\n.ex', text, 2)]) {
    assert.deepEqual(
      lexer(block).map(({ type }) => type),
      ['code'],
    );
    assert.doesNotMatch(block, /\s[#@]\w/);
    assert.match(block, /# Run .*a@b/s);
  }
});

test('secrets in quoted code are masked', () => {
  const sources = {
    'a.ex': [
      'Node.set_cookie(node(), :hunter2)',
      'Node.set_cookie(\n  node(),\n  :hunter2\n)',
      'Node.set_cookie(String.to_atom("hunter2"))',
      '@cookie :hunter2',
      '@password ~s(a hunter2)',
      '@api_key "a\\"hunter2"',
      'x = System.get_env("DB_PASSWORD", "hunter2")',
      'secret_key_base =\r\n            System.get_env("KEY") ||\r\n              "hunter2"',
      'def password do\n  "hunter2"\nend',
      '# password: hunter2',
      '# see postgres://app:hunter2@db/app',
      'url: "ecto://app:hunter2@db/app"',
      '@secret """\na\nb\nc\nd\nhunter2\n"""',
      '-----BEGIN PRIVATE KEY-----\nhunter2',
    ],
    'vm.args': ['-setcookie hunter2'],
    Dockerfile: ['ENV RELEASE_COOKIE hunter2'],
    'a.yaml': ['- name: RELEASE_COOKIE\n  value: hunter2'],
  };
  for (const [file, texts] of Object.entries(sources))
    for (const text of texts) {
      const block = quotedCode(file, text, text.split('\n').length);
      assert.ok(block.includes('***') && !block.includes('hunter2'), block);
    }
});

test('a fencing token, and the code after a secret, stay readable', () => {
  const lines = ['def write(%{token: token}) do', '  {:ok, "written"}', 'end'];
  const block = quotedCode('a.ex', ['@secret "x"', ...lines].join('\n'), 2);
  for (const line of lines) assert.ok(block.includes(line), block);
});

test('a sentence that only mentions a secret stays readable', () => {
  for (const text of [
    'after a cookie rotation, calls return :nodedown',
    'since the cookie changed we get {:error, :not_leader}',
    'with a new cookie it cannot connect to :"b@10.0.0.2"',
    'the password reset job sends "Welcome back" twice',
    'the token cache fails with "table not found"',
    'Invalid cookie\n  {:badrpc, :nodedown}',
  ])
    assert.ok(quoteForPrompt(text).includes(text), quoteForPrompt(text));
});

test('a secret in a sentence, or in code pasted into it, is masked', () => {
  for (const text of [
    'the cookie is :hunter',
    'the cookie on node a is `:hunter`',
    'we changed the cookie last week from :hunter to :hunter_b',
    'my password for the database: "hunter"',
    'the token we rotated yesterday "hunter2024" fails',
    'the cookie rotation calls Node.set_cookie(node(), :hunter)',
    'the token job reads System.get_env("DB_PASSWORD", "hunter")',
    'cookie = if prod do :hunter else :hunter_b end',
    '@cookie :hunter',
    'secret_key_base =\n  "hunter"',
    'RELEASE_COOKIE=hunter, and ecto://app:hunter@db/app',
    '-----BEGIN PRIVATE KEY-----\nhunter',
  ])
    assert.doesNotMatch(quoteForPrompt(text), /hunter/);
});

test('a syntax error keeps its token, and an application’s token is masked', () => {
  const tokens = ['"“" (column 3, code point U+201C)', '\\"“\\" (column 3)', ')', '>>', 'end', 'carriage return (column 1)'];
  for (const text of [...tokens.map((token) => `unexpected token: ${token}`), 'assert token == 5', '@type token :: integer()'])
    assert.equal(mask(text), text);
  for (const text of ['unexpected token: hunter2', 'unexpected token: "hunter2"', 'token==hunter2', 'token = :hunter2'])
    assert.doesNotMatch(mask(text), /hunter/);
});
