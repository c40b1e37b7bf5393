/** Reads the output of `Netsplit.Record`: a log with one JSON event per line, and the data files that the events refer to. */
import { createHash } from 'node:crypto';
import { createReadStream, existsSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { createInterface } from 'node:readline';
import type { EffectKind } from '../../history/effects';
import type { Place } from '../../history/place';
import type { SkipReason } from '../scenario';
import { Pack } from './pack';

/** A transaction boundary or an external effect within a call. `after` is the number of statements that ran before it. */
export type TimelineEvent =
  | { readonly after: number; readonly kind: 'begin' | 'commit' | 'rollback' }
  /**
   * `table` is the effect's pseudo-table: see lab/history/effects.ts. A job is logged as a statement on `oban_jobs` instead, even if Oban
   * ran it inline.
   */
  | { readonly after: number; readonly kind: EffectKind; readonly table: string };

/**
 * A top-level application call, HTTP request or LiveView event that changed rows or may have been rejected. Some calls with only external
 * effects, such as jobs, are logged too.
 */
export interface CallEvent {
  readonly type: 'call';
  /** Identifies the test that made the call. A test's requests share a different id from its plain calls. */
  readonly test: string;
  /** The line of the test. */
  readonly place?: Place | null;
  readonly module: string;
  readonly function: string;
  /** `null` for an Ash action. Then `module` is the resource, `function` is the action, and `argumentsText` is the whole call. */
  readonly arity: number | null;
  /**
   * Set for an HTTP request or a LiveView event. `ownWrites` counts an HTTP request's writes outside any logged call. `chooseRequests` adds
   * the writes of the inner calls that it drops.
   */
  readonly request?: { readonly id: string; readonly ownWrites: number };
  /** The arguments of `Netsplit.Request.run/4`. A request's `argumentsText` has only its parameters and assigns. */
  readonly requestText?: string | null;
  /** `POST /tickets/:id`, for a `Plug.Router`, whose routes all share one function. */
  readonly route?: string | null;
  /** Whether the LiveView's event handler makes its writing call inside a conditional branch. */
  readonly isConditional?: boolean;
  /** The id of the request that has a transaction around this call. */
  readonly enclosedBy?: string | null;
  /** The library that invoked this function as a callback. */
  readonly caller?: string | null;
  /**
   * Set if the call seems to have been rejected: its error reason, or `error`. A call that wrote nothing can also have:
   * - `false`: it returned `false` or no records.
   * - `raised`: it raised an exception.
   * - `no write`: the same function made the test's previous write, or this is a request other than GET.
   */
  readonly refusal?: string | null;
  /**
   * Whether the supposed rejection, such as `false`, may be the normal result of a getter or validator. If so, `selectPairs` uses the call
   * only if its function is known to write.
   */
  readonly mayBeReader?: boolean;
  /** Set for a worker's `perform/1`: `retried` if the job has attempts left, otherwise `last`. */
  readonly job?: 'retried' | 'last' | null;
  /** The call's SQL statements, with whether each changed rows and in which tables. May be truncated: `statementCount` is the total. */
  readonly statements: readonly {
    readonly id: number;
    readonly wrote: boolean;
    readonly tables?: readonly string[] | null;
    /** Within a request, identifies the application call that ran the statement, if any. */
    readonly call?: number | null;
  }[];
  readonly statementCount: number;
  /** The call's transaction boundaries and external effects, in order. */
  readonly timeline?: readonly TimelineEvent[];
  /** The total number of statements that changed rows. `tables` lists the changed tables. */
  readonly writes: number;
  readonly tables: readonly string[];
  /** Set by `routine-writes.ts` if the call makes only writes that nearly every request makes. */
  readonly isRoutine?: boolean;
  /** The tables that `routine-writes.ts` removed from `tables`. */
  readonly routineTables?: readonly string[];
  /** The public functions that were running when a row changed: `Shop.buy`. */
  readonly writers: readonly string[];
  /** Why the call cannot be replayed. If set, some of the fields below are missing. */
  readonly skipped?: SkipReason;
  readonly arguments: string;
  readonly argumentsText?: string | null;
  /** Elixir source that restores the caller's process dictionary. */
  readonly dictionaryText?: string;
  /** The base name of the `.answers` and `.stubs` files, which exist if the call used a mock. */
  readonly answers?: string;
  /**
   * Set if the caller looked something up and then made this call in a branch, as in a get-or-create: the lookup and its result. The lookup
   * is replayed together with the call.
   */
  readonly check?: {
    readonly name: string;
    readonly arity: number;
    readonly argumentsText?: string | null;
    readonly result: string;
  } | null;
  /** Possible row ids: the integers, numeric strings and UUIDs in the arguments and in the saved process dictionary. */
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

  /** `hasSmallIds` means that the tests run with the ids of a new database, not those of `idRange`. */
  constructor(
    readonly directory: string,
    readonly hasSmallIds = false,
  ) {
    this.#pack = new Pack(path.join(directory, 'data.pack'));
  }

  get codeDirectory(): string {
    return path.join(this.directory, 'code');
  }

  /** Returns the path of a data file, extracting it from the pack on first use. */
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

  /** Stores a data file under its MD5, as the agent does, and returns that name. */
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
