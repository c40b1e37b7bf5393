/** Runs the user's application with progress, until it is done or interrupted. */

import path from 'node:path';
import { userCacheFolder } from '../../../host/user-folder';
import type { BlockedAccess } from '../../../lab/history/fence';
import type { LabOptions } from '../../../lab/lab';
import { Failure } from '../failure';
import type { ParsedArguments } from '../options/arguments';
import type { Host } from '../terminal/host';
import { readAllowed } from './allowed';
import type { LabCommandContext } from './command';
import { createEventProgress, createTextProgress, type EventFormat, type FinishedEvent, type LabEvent, writeEvent } from './progress';

const stopping = 'Stopping the nodes and cleaning up';

export async function runInLab<Result, Finished extends FinishedEvent = never>(
  parsed: ParsedArguments,
  host: Host,
  { project, blocked }: LabCommandContext,
  format: EventFormat<Finished>,
  run: (options: LabOptions & { onEvent(event: LabEvent<Finished>): void }) => Promise<Result>,
): Promise<Result> {
  const isEvents = parsed.value('format') === 'events';
  const progress = isEvents ? createEventProgress(host, format) : createTextProgress(host, parsed.has('no-progress'));
  const controller = new AbortController();
  const interrupt = () => controller.abort(new Failure('interrupted before any scenario ran.'));
  const onSignal = () => {
    interrupt();
    if (!isEvents) host.note(`${stopping}. Press Ctrl-C again to quit without a report.`);
    progress.status(stopping);
  };
  // A second signal ends the process as usual; the nodes halt with it.
  process.once('SIGINT', onSignal).once('SIGTERM', onSignal);
  // `disconnect` fires when a parent with an IPC channel, such as the MCP server, has exited.
  process.once('disconnect', interrupt);
  if (process.connected === false) interrupt();
  try {
    const { env } = host;
    return await run({
      cwd: project.requireRoot(),
      env,
      cache: userCacheFolder(env),
      copies: parsed.values('copy').map((file) => path.resolve(host.cwd, file)),
      ...readAllowed(parsed, host.cwd),
      signal: controller.signal,
      progress: progress.message,
      status: progress.status,
      onEvent: (event) => (controller.signal.aborted && event.type === 'progress' ? undefined : progress.event(event)),
      onBlocked(access) {
        blocked.push(access);
        if (isEvents) writeEvent(host, blockedEvent(access));
      },
    });
  } finally {
    process.off('SIGINT', onSignal).off('SIGTERM', onSignal).off('disconnect', interrupt);
    progress.clear();
  }
}

/** Scripts may rely on the `host` of a `blocked` event, so other accesses have their own type. */
function blockedEvent({ host, program, folder, from }: BlockedAccess) {
  return host ? { type: 'blocked', host, from } : { type: 'refused', program, folder, from };
}
