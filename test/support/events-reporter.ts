// A `node --test` reporter that prints one JSON object per line, for scripts/testing/results.ts.
import type { TestEvent } from 'node:test/reporters';
import { inspect } from 'node:util';

export interface Ended {
  readonly kind: 'ended';
  /** The names of the enclosing suites, then its own. */
  readonly names: readonly string[];
  /** Absent for a suite that only sums up its tests. */
  readonly verdict: 'passed' | 'failed' | 'skipped' | undefined;
  readonly error: string;
  readonly ms: number;
}

export type Reported = Ended | { readonly kind: 'output'; readonly text: string };

type Ending = Extract<TestEvent, { type: 'test:pass' | 'test:fail' }>;

const summaryLine = /^(?:tests|suites|pass|fail|cancelled|skipped|todo|duration_ms) [\d.]+$/;

export default async function* events(source: AsyncIterable<TestEvent>): AsyncGenerator<string> {
  const started: string[] = [];
  for await (const event of source) {
    const { type, data } = event;
    if (type === 'test:start') started[data.nesting] = data.name;
    if (type === 'test:stdout' || type === 'test:stderr') yield line({ kind: 'output', text: data.message });
    if (type === 'test:diagnostic' && !summaryLine.test(data.message)) yield line({ kind: 'output', text: `${data.message}\n` });
    if (event.type === 'test:pass' || event.type === 'test:fail') {
      const { name, nesting, details } = event.data;
      const error = event.type === 'test:fail' ? describeError(event.data.details.error) : '';
      yield line({ kind: 'ended', names: [...started.slice(0, nesting), name], verdict: verdictOf(event), error, ms: details.duration_ms });
    }
  }
}

/** Escapes the Unicode line separators too, because `readline` splits at them. */
function line(reported: Reported): string {
  return `${JSON.stringify(reported).replaceAll('\u2028', '\\u2028').replaceAll('\u2029', '\\u2029')}\n`;
}

function verdictOf({ type, data }: Ending): Ended['verdict'] {
  if (type === 'test:fail' && !data.todo) {
    const { error } = data.details;
    return 'failureType' in error && error.failureType === 'subtestsFailed' ? undefined : 'failed';
  }
  if (data.skip || data.todo) return 'skipped';
  return data.details.type === 'suite' ? undefined : 'passed';
}

function describeError(error: Error & { readonly exitCode?: number; readonly signal?: string }): string {
  if (error.signal) return `The process was killed by ${error.signal}.`;
  if (error.exitCode) return `The process exited with status ${error.exitCode}.`;
  const cause = error.cause ?? error;
  return typeof cause === 'string' ? cause : inspect(cause);
}
