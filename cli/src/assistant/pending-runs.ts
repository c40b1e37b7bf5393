/** Keeps a run going after its call has answered "Still running", and gives its result to a later call with the same arguments. */

import path from 'node:path';
import type { LabTool } from '../../../core/lab/options';
import { knowledgeBasePaths } from '../../../design/shared/learnings';
import { isWithin } from '../../../host/paths';
import { Failure } from '../failure';
import { abbreviateList } from '../lab/summary';
import { oneLine } from '../terminal/text';
import type { LabRequest } from './arguments';
import { namedFiles, type ToolCallContext } from './lab';
import { changedFiles, isCode, stampFiles } from './project-files';

type Start = (call: ToolCallContext) => Promise<string>;

/** Each run has a cluster of its own, and an assistant that varies its arguments would start one after the other. */
const maxRunning = 3;
/** A result also depends on what no file shows, such as a service that was down, so it is not kept for long. */
const resultLifetimeMs = 3_600_000;

export class PendingRuns {
  readonly #runs = new Map<string, PendingRun>();

  constructor(private readonly disconnected: AbortSignal) {}

  /** Answers a call, within its `wait` if it has one. Cancelling the last call that waits for a run stops that run. */
  async answer(tool: LabTool, { wait, ...request }: LabRequest, call: ToolCallContext, start: Start): Promise<string> {
    const deadline = wait === undefined ? undefined : performance.now() + wait * 1000;
    const key = `${tool} ${JSON.stringify(request, Object.keys(request).sort())}`;
    const earlier = this.#runs.get(key);
    if (!earlier && wait === undefined) return start(call);

    const edited = earlier?.changes().filter(isCode) ?? [];
    const run = earlier && edited.length === 0 ? earlier : this.#start(key, request, call, start);
    await run.waitUntil(deadline, call);
    if (call.signal.aborted && !run.isAwaited) this.#drop(key, run);
    call.signal.throwIfAborted();
    if (!run.hasEnded)
      return [
        `Still running, after ${run.seconds} s: ${oneLine(run.stage)}`,
        ...(edited.length > 0 ? [`The run started again, because ${listOf(edited)} changed.`] : []),
        `There is no result yet. Call \`${tool}\` again with the same arguments to get it. Editing code meanwhile restarts the run.`,
      ].join('\n');
    this.#drop(key, run);
    return resultOf(run, tool);
  }

  #start(key: string, request: LabRequest, call: ToolCallContext, start: Start): PendingRun {
    const others = [...this.#runs].filter(([other, { hasEnded }]) => other !== key && !hasEnded).map(([other]) => other);
    if (others.length >= maxRunning)
      throw new Failure(`Not started: ${others.length} runs have not ended. First get the result of one:\n${others.join('\n')}`);
    const replaced = this.#runs.get(key);
    replaced?.stop();
    const run = new PendingRun({ ...call, signal: this.disconnected }, watchFiles(request, call), async (own) => {
      await replaced?.ended;
      return start(own);
    });
    this.#runs.set(key, run);
    void run.ended.then(() => setTimeout(() => this.#drop(key, run), resultLifetimeMs).unref());
    return run;
  }

  #drop(key: string, run: PendingRun): void {
    run.stop();
    if (this.#runs.get(key) === run) this.#runs.delete(key);
  }
}

class PendingRun {
  stage = 'Starting';
  hasEnded = false;
  readonly result: Promise<string>;
  /** Never rejects. */
  readonly ended: Promise<void>;
  readonly #startedAt = performance.now();
  readonly #stopped = new AbortController();
  readonly #calls = new Set<ToolCallContext>();

  constructor(
    context: ToolCallContext,
    readonly changes: () => readonly string[],
    start: Start,
  ) {
    const progress = (message: string) => {
      this.stage = message;
      for (const call of this.#calls) call.progress(message);
    };
    this.result = start({ ...context, signal: AbortSignal.any([context.signal, this.#stopped.signal]), progress });
    this.ended = Promise.allSettled([this.result]).then(() => {
      this.hasEnded = true;
    });
  }

  get seconds(): number {
    return Math.round((performance.now() - this.#startedAt) / 1000);
  }

  get isAwaited(): boolean {
    return this.#calls.size > 0;
  }

  stop(): void {
    this.#stopped.abort();
  }

  /** Sends progress to `call` until the run ends, the deadline passes or the call is cancelled. */
  async waitUntil(deadline: number | undefined, call: ToolCallContext): Promise<void> {
    if (call.signal.aborted) return;
    let timer: NodeJS.Timeout | undefined;
    this.#calls.add(call);
    await new Promise((resolve) => {
      if (deadline !== undefined) timer = setTimeout(resolve, Math.max(0, deadline - performance.now()));
      call.signal.addEventListener('abort', resolve, { once: true });
      void this.ended.then(resolve);
    });
    clearTimeout(timer);
    this.#calls.delete(call);
  }
}

/** Returns a function that lists the files changed since now, except those that the run writes itself or would not have run. */
function watchFiles(request: LabRequest, { cwd, directory }: ToolCallContext): () => readonly string[] {
  const before = stampFiles(directory, cwd);
  const named = namedFiles(request, directory);
  const matters = (file: string) => {
    if (!/\.(?:race|drill)\.exs$/.test(file)) return !knowledgeBasePaths.some((name) => path.basename(name) === path.basename(file));
    if ('save' in request && request.save && !before.has(file)) return false;
    return named.length === 0 || named.some((each) => isWithin(each, file));
  };
  return () =>
    changedFiles(before, stampFiles(directory, cwd))
      .filter(matters)
      .map((file) => path.relative(directory, file));
}

/** Files other than code only get a warning: a log that changes all the time would otherwise keep every result back. */
async function resultOf(run: PendingRun, tool: LabTool): Promise<string> {
  const changed = run.changes();
  if (changed.length === 0) return run.result;
  if (changed.some(isCode))
    throw new Failure(
      `Outdated: ${listOf(changed.filter(isCode))} changed during the run. Call \`${tool}\` again to run the present code.`,
    );
  const warning = `This run started before ${listOf(changed)} changed. If that affects the application, call \`${tool}\` again.`;
  try {
    return `${warning}\n${await run.result}`;
  } catch (error) {
    throw error instanceof Failure ? new Failure(`${warning}\n${error.message}`) : error;
  }
}

const listOf = (files: readonly string[]): string => oneLine(abbreviateList(files, 3));
