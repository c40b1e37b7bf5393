/** A running command whose output a test waits for. If it is IEx, it also evaluates Elixir. */
import assert from 'node:assert/strict';
import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import { EventEmitter, once } from 'node:events';

const patience = 120_000;

export class Terminal {
  output = '';
  #status: number | null | undefined;
  #questions = 0;
  readonly #events = new EventEmitter();

  constructor(readonly child: ChildProcessWithoutNullStreams) {
    const add = (text: unknown) => {
      this.output += text;
      this.#events.emit('change');
    };
    for (const stream of [child.stdout, child.stderr]) stream.setEncoding('utf8').on('data', add);
    child.stdin.on('error', add);
    child.on('error', add).on('close', (status) => {
      this.#status = status;
      add('');
    });
  }

  async #waitFor(what: string, isDone: () => boolean): Promise<void> {
    const signal = AbortSignal.timeout(patience);
    while (!isDone()) {
      assert.ok(this.#status === undefined && !signal.aborted, `Gave up waiting for ${what}:\n${this.output.slice(-4000)}`);
      await once(this.#events, 'change', { signal }).catch(() => undefined);
    }
  }

  /** Waits for new or earlier output, from the offset `since` on. */
  prints(pattern: RegExp, since = 0): Promise<void> {
    return this.#waitFor(String(pattern), () => pattern.test(this.output.slice(since)));
  }

  /** Waits for the command to exit with 0, and returns its output. */
  async succeeds(): Promise<string> {
    await this.#waitFor('exit status 0', () => this.#status === 0);
    return this.output;
  }

  /** Returns the inspected value of one line of Elixir. */
  async evaluate(code: string): Promise<string> {
    const id = ++this.#questions;
    const answer = new RegExp(`answer ${id}: (.*)\n`);
    this.child.stdin.write(`IO.puts("answer #{${id}}: " <> inspect(try do ${code} catch kind, reason -> {kind, reason} end))\n`);
    await this.#waitFor(code, () => answer.test(this.output));
    return answer.exec(this.output)?.[1] ?? '';
  }

  /** Waits until an Elixir condition holds. */
  async until(condition: string): Promise<void> {
    assert.equal(await this.evaluate(`Enum.any?(Stream.interval(100), fn _ -> ${condition} end)`), 'true');
  }
}
