/** The server of `netsplit mcp`: what an assistant may ask, over the Model Context Protocol. */
import path from 'node:path';
import { McpServer } from '@modelcontextprotocol/sdk/server/mcp.js';
import { StdioServerTransport } from '@modelcontextprotocol/sdk/server/stdio.js';
import type { Transport } from '@modelcontextprotocol/sdk/shared/transport.js';
import * as z from 'zod/v4';
import { kindQuestion } from '../../../design/decide/decide';
import { type QuestionId, questionOf, questions } from '../../../design/decide/questions';
import type { Question, Situation } from '../../../design/decide/types';
import { parseArguments } from '../options/arguments';
import { diagnose } from './doctor';
import { flags } from './flags';
import { registerLabTools } from './lab-tools';
import { check, decide, explainRule, reopenDecision, reviewCluster } from './tools';

declare const NETSPLIT_VERSION: string;

const choiceOf = ({ choices = [] }: Question) => z.enum(choices.map(({ id }) => id));

/** The schema of an answer. */
function answerTo(question: Question) {
  const { text, kind, range } = question;
  const choice = choiceOf(question);
  const schema = { one: choice, many: z.array(choice), 'yes-no': z.boolean(), number: z.number().min(range?.minimum ?? 0) }[kind];
  return schema.describe(text);
}

const answers = Object.fromEntries((Object.keys(questions) as QuestionId[]).map((id) => [id, answerTo(questionOf(id)).optional()]));

const annotations = { readOnlyHint: true, openWorldHint: false };

const answer = async (text: string | Promise<string>) => ({ content: [{ type: 'text' as const, text: await text }] });

/** Serves the project of a directory until the input ends. `args` are those of `netsplit mcp`. */
export async function serve(args: readonly string[], transport: Transport = new StdioServerTransport()): Promise<void> {
  const parsed = parseArguments(args, flags);
  const cwd = path.resolve(parsed.positionals[0] ?? '');
  const server = new McpServer({ name: 'netsplit', version: NETSPLIT_VERSION });

  server.registerTool(
    'check',
    {
      description:
        'Finds partition, clock and race bugs in distributed Elixir code. Use it after you change code, and when nodes disagree.',
      inputSchema: z.strictObject({
        paths: z.array(z.string()).min(1).optional().describe('Files or directories; default: the whole project'),
        since: z.string().optional().describe('Git ref, such as `main`: only findings new since the merge base, committed or not'),
      }),
      annotations,
    },
    ({ paths, since }) => answer(check(cwd, paths, since)),
  );

  server.registerTool(
    'explain_rule',
    {
      description: 'Explains a rule and shows correct code. Use it when a finding of `check` does not say enough to fix it.',
      inputSchema: z.strictObject({ rule: z.string().describe('Rule id, such as `quorum-half-is-not-majority`') }),
      annotations,
    },
    async ({ rule }) => answer(explainRule(rule)),
  );

  server.registerTool(
    'review_cluster',
    {
      description: 'Reports partition behaviour and split-brain risk of this project. Use it before you change how nodes share state.',
      inputSchema: z.strictObject({ path: z.string().optional().describe('Path in a Mix project; default: working directory') }),
      annotations,
    },
    ({ path }) => answer(reviewCluster(cwd, path)),
  );

  server.registerTool(
    'decide',
    {
      description:
        'Recommends where to keep shared state, or which node runs a job: database, Raft, CRDT, lock. Use it before you choose. Answer its next question from the code or ask the user, then call it again.',
      inputSchema: z.strictObject({
        kind: choiceOf(kindQuestion).describe(kindQuestion.text),
        ...answers,
        option: z.string().optional().describe('Evaluate this option instead'),
        saved: z.string().optional().describe('Reopen FILE.md#ID'),
        full: z.boolean().optional().describe('Add pros, cons and a plan'),
      }),
      annotations,
    },
    ({ full, saved, ...situation }) =>
      answer(saved === undefined ? decide(cwd, situation as Situation, full) : reopenDecision(cwd, saved, situation as Situation, full)),
  );

  server.registerTool(
    'doctor',
    {
      description:
        'Ranks the causes of a cluster problem, each with a confirming command and the fix. Use it when nodes do not connect or drop out. Without arguments it reads only the project’s files.',
      inputSchema: z.strictObject({
        text: z.string().optional().describe('Log lines or shell output, of all nodes'),
        path: z.string().optional().describe('A log file inside the project'),
      }),
      annotations,
    },
    ({ text, path }) => answer(diagnose(cwd, text, path)),
  );

  if (parsed.has('allow-run')) registerLabTools(server, cwd);

  await server.connect(transport);
}
