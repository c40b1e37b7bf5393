/** The tools that run the user's code, which only `--allow-run` adds. */

import type { McpServer } from '@modelcontextprotocol/sdk/server/mcp.js';
import type { RequestHandlerExtra } from '@modelcontextprotocol/sdk/shared/protocol.js';
import type { ServerNotification, ServerRequest } from '@modelcontextprotocol/sdk/types.js';
import type { LabTool } from '../../../core/lab/options';
import { Failure } from '../failure';
import { readAllowed } from '../lab/allowed';
import type { ParsedArguments } from '../options/arguments';
import { type LabRequest, toolInputSchemas } from './arguments';
import { checkedDirectory, runLab } from './lab';
import { PendingRuns } from './pending-runs';

/** Tells an assistant why it lacks these tools. */
export const consentNeededNotice =
  '`race`, `drill` and `verify` are off, as running code needs the user’s consent. Ask them to set `netsplit.mcp.allowRun` in VS Code, or to restart this server with `--allow-run`.';

/** Takes the place of `consentNeededNotice` in the server's instructions. */
export const waitNotice =
  'Pass `wait: 45` to `race`, `drill` and `verify`. While the answer is "Still running", repeat the same call, and edit no code.';

const alwaysOfflineNotice = 'The user has made every run of this server offline, so no argument turns that off.';

const runsCodeAnnotations = { readOnlyHint: false, destructiveHint: true, idempotentHint: false, openWorldHint: true };

const toolTexts: Readonly<Record<LabTool, Readonly<Record<'title' | 'description', string>>>> = {
  race: {
    title: 'Run the project’s code to find races',
    description:
      'Runs the user’s code: interleaves calls, and crashes and retries each, on real nodes and a scratch database. Other machines are blocked. Use it when you suspect a race. Default: all race files.',
  },
  drill: {
    title: 'Run the project’s code through partitions and crashes',
    description:
      'Runs the user’s code: partitions, kills and restarts a real local cluster, and reconnects it itself. Other machines are blocked. Use it when you suspect a partition or failover bug. Default: all drill files, else all scenarios.',
  },
  verify: {
    title: 'Run the project’s code before and after a fix',
    description:
      'Runs the user’s code: race and drill files and tests, before and after your change, for minutes. Other machines are blocked. Use it when you have a fix. Answers fixed, not fixed, worse, not reproduced or inconclusive.',
  },
};

export function registerLabTools(server: McpServer, cwd: string, parsed: ParsedArguments): void {
  const isAlwaysOffline = parsed.has('offline');
  const { allowPrograms, allowWrites } = readAllowed(parsed, cwd);
  const userFlags = Object.entries({
    'allow-host': parsed.values('allow-host'),
    'ignore-host': parsed.values('ignore-host'),
    'allow-program': allowPrograms,
    'allow-write': allowWrites,
  }).flatMap(([name, values]) => values.map((value) => `--${name}=${value}`));
  // The SDK's transport does not notice that its client has gone.
  const disconnected = new AbortController();
  process.stdin.once('close', () => disconnected.abort()).once('end', () => disconnected.abort());
  process.stdout.on('error', () => disconnected.abort());

  const runs = new PendingRuns(disconnected.signal);
  const handler =
    (tool: LabTool) =>
    async (given: LabRequest, { signal, sendNotification, _meta }: RequestHandlerExtra<ServerRequest, ServerNotification>) => {
      const progressToken = _meta?.progressToken;
      let sent = 0;
      const progress = (message: string) => {
        if (progressToken === undefined) return;
        const params = { progressToken, progress: ++sent, message };
        sendNotification({ method: 'notifications/progress', params }).catch(() => disconnected.abort());
      };
      const request = { ...given, offline: isAlwaysOffline || given.offline === true };
      const directory = await checkedDirectory(request, cwd);
      const call = { cwd, directory, userFlags, signal: AbortSignal.any([signal, disconnected.signal]), progress };
      const text = await runs
        .answer(tool, request, call, (context) => runLab(tool, request, context))
        .catch((error: unknown) => {
          throw isAlwaysOffline && error instanceof Failure ? new Failure(`${error.message}\n${alwaysOfflineNotice}`) : error;
        });
      return { content: [{ type: 'text' as const, text }] };
    };

  for (const tool of ['race', 'drill', 'verify'] as const) {
    const { title, description } = toolTexts[tool];
    server.registerTool(
      tool,
      { description, inputSchema: toolInputSchemas[tool], annotations: { title, ...runsCodeAnnotations } },
      handler(tool),
    );
  }
}
