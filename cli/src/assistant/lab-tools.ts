/** The tools that run the user's code, which only `--allow-run` adds. */
import type { McpServer } from '@modelcontextprotocol/sdk/server/mcp.js';
import type { RequestHandlerExtra } from '@modelcontextprotocol/sdk/shared/protocol.js';
import type { ServerNotification, ServerRequest } from '@modelcontextprotocol/sdk/types.js';
import * as z from 'zod/v4';
import { scenarioNames } from '../../../core/lint/drill-scenarios';
import { drill } from './drill';
import type { Call } from './lab';
import { race } from './race';

const expression = z.string().min(1);
const seconds = z.int().min(1).max(86_400);
const directory = z.string().optional().describe('Directory of the Mix project; `files` and results are relative to it');
const runsCode = { readOnlyHint: false, destructiveHint: true, idempotentHint: false, openWorldHint: true };

export function registerLabTools(server: McpServer, cwd: string): void {
  // The SDK's transport does not notice that its client has gone.
  const gone = new AbortController();
  process.stdin.once('close', () => gone.abort()).once('end', () => gone.abort());
  process.stdout.on('error', () => gone.abort());

  const handler =
    <Request>(tool: (request: Request, call: Call) => Promise<string>) =>
    async (request: Request, { signal, sendNotification, _meta }: RequestHandlerExtra<ServerRequest, ServerNotification>) => {
      const progressToken = _meta?.progressToken;
      let sent = 0;
      const progress = (message: string) => {
        if (progressToken === undefined) return;
        const params = { progressToken, progress: ++sent, message };
        sendNotification({ method: 'notifications/progress', params }).catch(() => gone.abort());
      };
      const text = await tool(request, { cwd, signal: AbortSignal.any([signal, gone.signal]), progress });
      return { content: [{ type: 'text' as const, text }] };
    };

  server.registerTool(
    'race',
    {
      description:
        'Runs the user’s code: interleaves calls, and crashes and retries each, on real nodes and a scratch database. Mail, HTTP and other stores are real. Use it when confirming a race or its fix. Default: all race files.',
      inputSchema: z.strictObject({
        setup: z.string().optional().describe('Elixir that runs before each schedule; `calls` and `observe` see its variables'),
        calls: z.array(expression).min(1).optional().describe('Elixir expressions: one races with itself, more in all pairs'),
        observe: z.string().optional().describe('Elixir that reads state outside the database; rows are always compared'),
        files: z.array(expression).min(1).optional().describe('Race files (`*.race.exs[:LINE]`), or test files with `fromTests`'),
        fromTests: z.boolean().optional().describe('Run `mix test`, and race its calls that write through Ecto'),
        since: expression.optional().describe('With `fromTests`: only what changed since this git ref, such as `HEAD`'),
        noCrashes: z.boolean().optional().describe('Only interleave; do not kill each call halfway and run it again'),
        findFixes: z
          .boolean()
          .optional()
          .describe('Also try edits for each finding, and return the proven ones as a patch; writes no file'),
        timeBudget: seconds.default(120).describe('Seconds for the scenarios, after compiling and `mix test`'),
        path: directory,
      }),
      annotations: { title: 'Run the project’s code to find races', ...runsCode },
    },
    handler(race),
  );

  server.registerTool(
    'drill',
    {
      description:
        'Runs the user’s code: partitions, kills and restarts a real local cluster. Mail, HTTP and other stores are real. Use it when you must confirm a partition bug or its fix. Default: all drill files, else all scenarios.',
      inputSchema: z.strictObject({
        scenarios: z.array(z.enum(scenarioNames)).min(1).optional().describe('Run only these, in this order; much faster than all'),
        nodes: z.int().min(2).max(9).optional().describe('Default: 3, or the sum of `split`'),
        split: z.array(z.int().min(1)).min(2).optional().describe('Sizes of the sides of a cut, such as [3, 2]'),
        repeat: z.int().min(1).max(100).optional().describe('Runs of each scenario, for failures that depend on timing'),
        settle: seconds.optional().describe('Seconds that recovery may take; default: by the project’s libraries'),
        setup: z.string().optional().describe('Elixir that creates state once; the other expressions see its variables'),
        observe: z.string().optional().describe('Elixir that reads state on each node: it must survive and agree'),
        write: z.string().optional().describe('Elixir that stores the counter `i`; `observe` must then return the stored counters'),
        atMostOne: z.string().optional().describe('Elixir that may be true on at most one node, also during a cut'),
        eventually: z.string().optional().describe('Elixir that must become true on every node after each fault'),
        consoleName: z.string().optional().describe('Node name in `console`; default: `rem-…`'),
        files: z.array(expression).min(1).optional().describe('Drill files (`*.drill.exs[:LINE]`), or test files with `fromTests`'),
        fromTests: z.boolean().optional().describe('Run `mix test` with its steps on two nodes, to find node-local state'),
        since: expression.optional().describe('With `fromTests`: as in `race`'),
        findFixes: z.boolean().optional().describe('With `fromTests`: as in `race`'),
        timeBudget: seconds.default(300).describe('Seconds for the scenarios, after compiling'),
        path: directory,
      }),
      annotations: { title: 'Run the project’s code through partitions and crashes', ...runsCode },
    },
    handler(drill),
  );
}
