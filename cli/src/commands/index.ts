/** The commands by name, and the help that lists them. A command's modules are initialised only when it is loaded. */
import { formatHelpColumns } from '../options/arguments';
import type { Command } from './command';

export const commands: Readonly<Record<string, { readonly summary: string; load(): Promise<Command> }>> = {
  check: { summary: 'lint Elixir files (default: the working directory)', load: async () => (await import('./check')).check },
  rules: { summary: 'list the rules', load: async () => (await import('./rules')).rules },
  explain: { summary: 'explain a rule', load: async () => (await import('./explain')).explain },
  init: {
    summary: 'create a .netsplit.json with comments; --assistant: instructions for assistants',
    load: async () => (await import('./init')).init,
  },
  decide: { summary: 'choose between consistency and availability for a component', load: async () => (await import('./decide')).decide },
  simulate: { summary: 'simulate a partition in a small cluster', load: async () => (await import('./simulate')).simulate },
  review: {
    summary: 'review the cluster of a project: consistency, failure modes, split-brain risk',
    load: async () => (await import('./review')).review,
  },
  doctor: {
    summary: 'diagnose a cluster that does not form, from the project, logs or the running nodes',
    load: async () => (await import('./doctor')).doctor,
  },
  learn: { summary: 'document a rule or a bug for your team', load: async () => (await import('./learn')).learn },
  lsp: { summary: 'run the language server (--stdio)', load: async () => (await import('./lsp')).lsp },
  mcp: { summary: 'run the Model Context Protocol (MCP) server for coding assistants', load: async () => (await import('./mcp')).mcp },
  race: { summary: 'run the application on real nodes, and show races happening', load: async () => (await import('./race')).race },
  drill: {
    summary: 'cut and kill a real cluster of the application, and show what breaks',
    load: async () => (await import('./drill')).drill,
  },
  verify: {
    summary: 'check that a change fixes what a race or a drill shows, and breaks nothing',
    load: async () => (await import('./verify')).verify,
  },
};

export const help = `Netsplit finds bugs in distributed Elixir that are triggered by network partitions, clock jumps and races between nodes.

Usage: netsplit COMMAND [FLAG…]

Commands:
${formatHelpColumns(Object.entries(commands).map(([name, command]): readonly [string, string] => [name, command.summary]))}

Flags:
${formatHelpColumns([
  ['-h, --help', 'show this help; after a command, help for that command'],
  ['--version', 'show the version'],
])}

Start with \`netsplit check\`.
`;
