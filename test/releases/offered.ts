/** Collects the built product's public names (commands, flags, settings, tools and so on), by kind. */
import { existsSync, readFileSync } from 'node:fs';
import type { TestContext } from 'node:test';
import { Client } from '@modelcontextprotocol/sdk/client/index.js';
import { StdioClientTransport } from '@modelcontextprotocol/sdk/client/stdio.js';
import { parseSnippets } from '../../design/code/snippets';
import { symptoms } from '../../doctor/symptoms';
import { bundle, netsplit, read } from '../cli/netsplit';
import { startEditor, uriOf } from '../lsp/editor';
import { inMemory } from '../lsp/in-memory';
import { fieldsOf, projectOf } from './contract';

interface Schema {
  readonly type?: string;
  readonly enum?: readonly string[];
  readonly required?: readonly string[];
  readonly items?: Schema;
  readonly properties?: Readonly<Record<string, Schema>>;
}

interface Tool {
  readonly name: string;
  readonly inputSchema: Schema;
}

interface Manifest {
  readonly name: string;
  readonly publisher: string;
  readonly bin: Readonly<Record<string, string>>;
  readonly contributes: {
    readonly commands: readonly { readonly command: string }[];
    readonly configuration: Schema | readonly Schema[];
    readonly taskDefinitions: readonly Schema[];
    readonly problemMatchers: readonly { readonly name: string }[];
    readonly languageModelTools: readonly Tool[];
    readonly chatPromptFiles: readonly { readonly path: string }[];
    readonly snippets: readonly { readonly path: string }[];
  };
}

export async function publicNames(t: TestContext): Promise<Readonly<Record<string, readonly string[]>>> {
  const cwd = projectOf(t);
  const { name, publisher, bin, contributes }: Manifest = JSON.parse(readFileSync('package.json', 'utf8'));
  const [flags, answers, mcp, mcpWithLab] = await Promise.all([
    commandsAndFlags(cwd),
    lspFields(t, cwd),
    mcpNames(t, cwd),
    mcpNames(t, cwd, '--allow-run'),
  ]);
  return {
    package: [
      `${publisher}.${name}`,
      ...Object.keys(bin).map((key) => `bin:${key}`),
      ...['dist/cli.js', 'dist/server.js'].filter(existsSync),
    ],
    'VS Code commands': contributes.commands.map(({ command }) => command),
    'VS Code settings': [contributes.configuration].flat().flatMap((section) => optionsOf(section, '')),
    'VS Code tasks': [
      ...contributes.taskDefinitions.flatMap((task) => optionsOf(task, `${task.type}.`)),
      ...contributes.problemMatchers.map((matcher) => `$${matcher.name}`),
    ],
    'snippet prefixes': contributes.snippets
      .flatMap(({ path }) => parseSnippets(readFileSync(path, 'utf8')))
      .flatMap(({ prefix }) => prefix),
    'fields of LSP answers': answers,
    'MCP tools and arguments': mcp.tools,
    'MCP tools and arguments with --allow-run': mcpWithLab.tools,
    'MCP prompts and arguments': mcp.prompts,
    'VS Code tools and arguments': contributes.languageModelTools.flatMap(namesOfTool),
    'VS Code prompt files': contributes.chatPromptFiles.flatMap(({ path }) => /^name: (\S+)/m.exec(readFileSync(path, 'utf8'))?.[1] ?? []),
    'commands and flags': flags,
    symptoms: symptoms.map(({ id }) => id),
  };
}

/** `name:type` for each property, and `name=value` for each value of an enumeration. */
function optionsOf({ properties = {} }: Schema, prefix: string): readonly string[] {
  return Object.entries(properties).flatMap(([key, option]) => {
    const values = (option.items ?? option).enum ?? [];
    return [`${prefix}${key}:${option.type ?? 'any'}`, ...values.map((value) => `${prefix}${key}=${value}`)];
  });
}

function namesOfTool({ name, inputSchema }: Tool): readonly string[] {
  return [`${name}(${inputSchema.required ?? []})`, ...optionsOf(inputSchema, `${name}.`)];
}

async function commandsAndFlags(cwd: string): Promise<readonly string[]> {
  const listed = async (args: readonly string[], pattern: RegExp) =>
    [...(await netsplit([...args, '--help'], { cwd })).stdout.matchAll(pattern)].map(([, name = '']) => name);
  const commands = await listed([], /^ {2}([a-z]+) {2}/gm);
  const flags = commands.map(async (command) =>
    (await listed([command], /^ {2,6}(?:-\w, )?(--[\w-]+)/gm)).map((flag) => `${command}:${flag}`),
  );
  return [...commands, ...(await Promise.all(flags)).flat()];
}

async function lspFields(t: TestContext, cwd: string): Promise<readonly string[]> {
  const editor = await startEditor(t, inMemory, { folders: [uriOf(cwd)] });
  const uri = uriOf(cwd, 'lib/kiosk/till.ex');
  await editor.open(uri, read(cwd, 'lib/kiosk/till.ex'));
  await editor.diagnostics(uri);
  const fields = async (method: string, params: object, depth: number) =>
    fieldsOf(await editor.connection.sendRequest(method, params), method, depth);
  return [
    ...(await fields('netsplit/review', { uri }, 2)),
    ...(await fields('netsplit/evidence', { rules: ['quorum-half-is-not-majority'] }, 2)),
    ...(await fields('netsplit/fileStatus', { uri }, 0)),
  ];
}

async function mcpNames(t: TestContext, cwd: string, ...flags: string[]): Promise<Record<'tools' | 'prompts', readonly string[]>> {
  const client = new Client({ name: 'test', version: '1.0.0' });
  await client.connect(new StdioClientTransport({ command: process.execPath, args: [bundle, 'mcp', ...flags], cwd }));
  t.after(() => client.close());
  const [{ tools }, { prompts }] = await Promise.all([client.listTools(), client.listPrompts()]);
  return {
    tools: (tools as readonly Tool[]).flatMap(namesOfTool),
    prompts: prompts.flatMap(({ name, arguments: all = [] }) => [
      `${name}(${all.flatMap((each) => (each.required ? each.name : []))})`,
      ...all.map((each) => `${name}.${each.name}`),
    ]),
  };
}
