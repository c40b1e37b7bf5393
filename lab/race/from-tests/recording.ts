/** What `Netsplit.Record` writes while the tests run: a log with one event a line, and the files that it names. */
import { createHash } from 'node:crypto';
import { createReadStream, existsSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { createInterface } from 'node:readline';
import type { EffectKind } from '../../history/effects';
import type { Place } from '../../history/place';
import type { SkipReason } from '../scenario';
import { Pack } from './pack';

/** The start or the end of a transaction, or an effect. `after` is the number of the call's statements before it. */
export type Moment =
  | { readonly after: number; readonly kind: 'begin' | 'commit' | 'rollback' }
  /** `table` is as in lab/history/effects.ts. A job is a statement on `oban_jobs`, also if Oban ran it inline. */
  | { readonly after: number; readonly kind: EffectKind; readonly table: string };

/** An outermost call of the application, a request or a LiveView event that changed rows or was refused. */
export interface CallEvent {
  readonly type: 'call';
  /** The same for all calls of one test. */
  readonly test: string;
  /** The line of the test. */
  readonly place?: Place | null;
  readonly module: string;
  readonly function: string;
  /** Null for an action of Ash: `module` is its resource, `function` its name, and `argumentsText` the whole call. */
  readonly arity: number | null;
  /** Set for a request or an event, which is named after its action. `ownWrites` counts the writes that no call's event has. */
  readonly request?: { readonly id: string; readonly ownWrites: number };
  /** The arguments of `Netsplit.Request.run/4`. A request's `argumentsText` has only its parameters and assigns. */
  readonly requestText?: string | null;
  /** `POST /tickets/:id`, for a `Plug.Router`, whose routes all share one function. */
  readonly route?: string | null;
  /** The LiveView of this event makes its writing call in a branch. */
  readonly isConditional?: boolean;
  /** The id of the request that has a transaction around this call. */
  readonly enclosedBy?: string | null;
  /** The library that made the call, as it calls a callback. */
  readonly caller?: string | null;
  /** The reason of an `{:error, reason}` result. Without a write also `false`, `raised`, or `no write` for a repeat of the last writing function. */
  readonly refusal?: string | null;
  /** A getter or a validation would have ended like this too, so it is a refusal only if the function can write. */
  readonly mayBeReader?: boolean;
  /** The call is a worker's `perform/1`, and its job has another attempt or not. */
  readonly job?: 'retried' | 'last' | null;
  /** The first statements that it ran, whether each changed a row, and in which tables. */
  readonly statements: readonly {
    readonly id: number;
    readonly wrote: boolean;
    readonly tables?: readonly string[] | null;
    /** In a request: the call that ran it, if one did. */
    readonly call?: number | null;
  }[];
  readonly statementCount: number;
  /** What happened between its statements, in order. */
  readonly timeline?: readonly Moment[];
  /** How many of all its statements changed rows, and in which tables. */
  readonly writes: number;
  readonly tables: readonly string[];
  /** The public functions that were running when a row changed: `Shop.buy`. */
  readonly writers: readonly string[];
  /** If it is set, some of the following fields are missing. */
  readonly skipped?: SkipReason;
  readonly arguments: string;
  readonly argumentsText?: string | null;
  /** Lines of Elixir that fill the process dictionary as the caller had it. */
  readonly dictionaryText?: string;
  /** Names the files `….answers` and `….stubs`, which exist if a mock answered the call. */
  readonly answers?: string;
  /** In a get-or-create of a plug or the like: the call before this one, and the result that led to the write. They are replayed together. */
  readonly check?: {
    readonly name: string;
    readonly arity: number;
    readonly argumentsText?: string | null;
    readonly result: string;
  } | null;
  /** The integers and UUIDs among the arguments. */
  readonly identifiers: readonly string[];
  /** The tables of the structs among the arguments. */
  readonly loads?: readonly string[];
  /** The rows before the call: a file for each scratch database. */
  readonly snapshot: Readonly<Record<string, string>>;
  readonly size: number;
  /** When the rows were read, in milliseconds since the epoch. */
  readonly time: number;
  readonly environment: string;
  readonly environmentText?: string | null;
}

export type RecordedEvent =
  | CallEvent
  | { readonly type: 'statement'; readonly id: number; readonly sql: string }
  | { readonly type: 'suite'; readonly total: number; readonly failures: number; readonly excluded: number; readonly skipped: number };

export class Recording {
  readonly #pack: Pack;

  constructor(readonly directory: string) {
    this.#pack = new Pack(path.join(directory, 'data.pack'));
  }

  get codeDirectory(): string {
    return path.join(this.directory, 'code');
  }

  /** Packed content becomes a file when its path is first asked for. */
  file(name: string): string {
    const file = path.join(this.directory, 'data', name);
    const packed = !existsSync(file) && this.#pack.read(name);
    if (packed) writeFileSync(file, packed);
    return file;
  }

  read(name: string): string {
    return this.bytes(name).toString();
  }

  bytes(name: string): Buffer {
    return this.#pack.read(name) ?? readFileSync(this.file(name));
  }

  /** Adds a file, named by its content as the agent's are, and returns the name. */
  store(content: Buffer): string {
    const name = createHash('md5').update(content).digest('hex');
    writeFileSync(this.file(name), content);
    return name;
  }

  async *events(): AsyncGenerator<RecordedEvent> {
    const log = path.join(this.directory, 'log.jsonl');
    if (!existsSync(log)) return;
    for await (const line of createInterface({ input: createReadStream(log) })) yield JSON.parse(line);
  }
}
