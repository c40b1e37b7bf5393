/** The Model Context Protocol server that `netsplit mcp` runs, and its read-only tools. */

import path from 'node:path';
import { McpServer } from '@modelcontextprotocol/sdk/server/mcp.js';
import { StdioServerTransport } from '@modelcontextprotocol/sdk/server/stdio.js';
import type { Transport } from '@modelcontextprotocol/sdk/shared/transport.js';
import { forAssistant } from '../../../core/lab/advice';
import type { Situation } from '../../../design/decide/types';
import { createMemoryCacheStore } from '../../../host/memory-cache';
import { Failure } from '../failure';
import { fileSyntax } from '../lab/file-syntax';
import { parseArguments } from '../options/arguments';
import { type ToolName, type ToolRequest, toolInputSchemas } from './arguments';
import { diagnose } from './doctor';
import { flags } from './flags';
import { consentNeededNotice, registerLabTools, waitNotice } from './lab-tools';
import { instructions, registerPrompts } from './prompts';
import { check, decide, explainRule, reopenDecision, reviewCluster } from './tools';

declare const NETSPLIT_VERSION: string;

const readOnlyAnnotations = { readOnlyHint: true, openWorldHint: false };

/**
 * Wraps a tool as an MCP handler, and words the flags in its errors. Each tool does that for its own answer, because only the tool knows which parts are the
 * user's text.
 */
function toolHandler<Tool extends ToolName>(tool: Tool, answer: (request: ToolRequest<Tool>) => string | Promise<string>) {
  return async (request: ToolRequest<Tool>) => {
    try {
      return { content: [{ type: 'text' as const, text: await answer(request) }] };
    } catch (error) {
      throw error instanceof Failure ? new Failure(forAssistant(error.message, tool)) : error;
    }
  };
}

/** Serves the project of a directory until the input ends. `args` are those of `netsplit mcp`. */
export async function serve(args: readonly string[], transport: Transport = new StdioServerTransport()): Promise<void> {
  const parsed = parseArguments(args, flags);
  const cwd = path.resolve(parsed.positionals[0] ?? '');
  const consent = parsed.has('allow-run') ? '' : `${consentNeededNotice}\n\n`;
  // The tools promise to change nothing, so they leave the user's cache folder alone.
  const store = createMemoryCacheStore();
  const server = new McpServer(
    { name: 'netsplit', version: NETSPLIT_VERSION },
    { instructions: (consent || `${waitNotice}\n\n`) + instructions },
  );

  server.registerTool(
    'check',
    {
      description:
        'Finds partition, clock and race bugs in distributed Elixir code. Use it after you change code, and when nodes disagree.',
      inputSchema: toolInputSchemas.check,
      annotations: { title: 'Check the code', ...readOnlyAnnotations },
    },
    toolHandler('check', ({ paths, since, noBaseline }) => check(cwd, store, paths, since, noBaseline)),
  );

  server.registerTool(
    'explain_rule',
    {
      description:
        'Explains a rule with correct code, or the syntax of race and drill files. Use it when a finding does not say enough to fix it, and before you write such a file.',
      inputSchema: toolInputSchemas.explain_rule,
      annotations: { title: 'Explain a rule or a file format', ...readOnlyAnnotations },
    },
    toolHandler('explain_rule', ({ rule }) => (fileSyntax.has(rule) ? consent : '') + explainRule(rule)),
  );

  server.registerTool(
    'review_cluster',
    {
      description:
        'Reports what a second node or a partition breaks, split-brain risk and the files to read first. Use it before you change how nodes share state.',
      inputSchema: toolInputSchemas.review_cluster,
      annotations: { title: 'Review the cluster', ...readOnlyAnnotations },
    },
    toolHandler('review_cluster', ({ path, evidence }) => reviewCluster(cwd, store, path, evidence)),
  );

  server.registerTool(
    'decide',
    {
      description:
        'Recommends where to keep shared state, or which node runs a job: database, Raft, CRDT, lock. Use it before you choose. Answer its next question from the code or ask the user, then call it again.',
      inputSchema: toolInputSchemas.decide,
      annotations: { title: 'Recommend a design', ...readOnlyAnnotations },
    },
    toolHandler('decide', ({ full, code, saved, ...situation }) =>
      saved === undefined
        ? decide(cwd, situation as Situation, { full, code }, store)
        : reopenDecision(cwd, saved, situation as Situation, { full, code }, store),
    ),
  );

  server.registerTool(
    'doctor',
    {
      description:
        'Ranks the causes of a cluster problem, each with a confirming command and the fix. Use it when nodes do not connect or drop out. Without arguments it reads only the project’s files.',
      inputSchema: toolInputSchemas.doctor,
      annotations: { title: 'Diagnose a cluster problem', ...readOnlyAnnotations },
    },
    toolHandler('doctor', ({ text, path, probe }) => diagnose(cwd, store, text, path, probe)),
  );

  registerPrompts(server);
  if (parsed.has('allow-run')) registerLabTools(server, cwd, parsed);

  await server.connect(transport);
}
