/** The types with which the files in this folder describe libraries. */

/** Describes a library or service that clusters are built on, for hovers, reviews and design decisions. */
export interface Library {
  /** The display name, such as `Raft with :ra`. */
  readonly name: string;
  /** The behaviour on each side of a partition, and after it heals. */
  readonly partition: { readonly majority: string; readonly minority: string; readonly heal: string };
  /** Prerequisites for the library's guarantees. */
  readonly needs: readonly string[];
  readonly references: readonly string[];
}

/** Each key is a space-separated list of package names, as in `mix.exs`. A trailing `*` is a wildcard. */
export type Packages = Readonly<Record<string, Package>>;

export interface Package {
  /** Whether depending on the package implies that the project runs as a cluster. */
  readonly cluster?: true;
  /** `version` is the release that the library file describes. `requirement` is the range for generated code; `==` pins it. */
  readonly version?: string;
  readonly requirement?: string;
  /** The oldest OTP that the newest release within `requirement` supports. */
  readonly otp?: string;
  /** `exports.tsv` covers every function of the releases from this one up to `version`. If absent, only the listed versions are known. */
  readonly exportsSince?: string;
  /** `discovery` is set if the package finds other nodes. `transport` is its display name if it replaces distributed Erlang. */
  readonly discovery?: 'by itself' | 'by topologies';
  readonly transport?: string;
  /** Drill timings: the time allowed to recover from a fault, the warm-up time after a boot, and the required gap between node boots. */
  readonly recoversInMs?: number;
  readonly warmsUpInMs?: number;
  readonly bootsApartMs?: number;
  /** The drill timings apply only if the project's source matches this pattern. */
  readonly waitsOnlyWith?: RegExp;
  /**
   * The kind of external service that a project with this package is assumed to have. Similar services share a value: MySQL counts as
   * `postgres`.
   */
  readonly service?: 'postgres' | 'store' | 'redis' | 'etcd' | 'kafka';
}

/** Keyed by the module named in `use` or `@behaviour`. */
export type Behaviours = Readonly<Record<string, Behaviour>>;

export interface Behaviour {
  /** Separated by spaces: `init/1 handle_call/3`. */
  readonly callbacks: string;
  /** Whether the callbacks run in a single process and receive its state as their last argument. */
  readonly isProcess?: true;
  /** Whether the behaviour's module has `call` and `stop` functions that exit like those of `GenServer`. */
  readonly isServer?: true;
  /**
   * Set if many processes run the callbacks concurrently. Names what each process serves (`request`, `job`), or is `pool` for long-lived
   * workers.
   */
  readonly per?: string;
  /** The `use` argument that also adopts the behaviour: `live_view` in `use MyAppWeb, :live_view`. */
  readonly usedAs?: string;
  /** A function also counts as a callback if a parameter matches this struct or has this variable name. */
  readonly takes?: { readonly struct: string; readonly variable: string };
  /** Every public function of this arity in an implementing module also counts as a callback. */
  readonly anyOfArity?: number;
}

/**
 * A table of library functions. `names` is space-separated. In an Elixir module, each name also covers its `!` variant. `join` matches any
 * arity and `join/3` only one. The first row that matches the arity and package version wins. A child `{Module, options}` counts as
 * `start_link`. Rows for a module such as `Nebulex.Cache` apply to the project modules that `use` it.
 */
export type LibraryFunctionTable = readonly (readonly [
  module: string,
  does: LibraryEffect,
  names: string,
  how?: Omit<LibraryFunction, 'does'>,
])[];

export type LibraryEffect =
  | `${'reads' | 'inserts' | 'changes' | 'declares'} rows`
  | 'transaction'
  /** Runs its function argument under a lock or in a transaction, or is itself an atomic update. */
  | 'isolates'
  | 'takes lock'
  /** A cache holds per-node copies of data. A store is the source of truth. */
  | `${'starts' | 'reads' | 'fills' | 'clears'} cache`
  | `${'reads' | 'writes' | 'deletes from' | 'empties' | 'creates'} store`
  | `tells ${'all nodes' | 'one node'}`
  | 'listens'
  | 'stops listening'
  | 'runs on other nodes'
  /** Any other operation that only makes sense in a cluster. */
  | 'needs a cluster'
  | `${'lists' | 'monitors' | 'spreads work over'} nodes`
  /** Returns the node that a key belongs to. */
  | 'finds owner'
  | 'reads request'
  /** Registers a name cluster-wide. The function's module counts as a registry in `{:via, module, name}`. */
  | 'registers name'
  /** Returns a value that may contain pids from any node. */
  | 'finds processes'
  /** Runs the given child on one node of the cluster. */
  | 'starts singleton'
  /** Like `DynamicSupervisor.start_child/2`: the second argument is the child. */
  | 'starts child'
  /** Forms a group that decides by majority. */
  | 'starts voters'
  | 'draws at random'
  | 'sends mail'
  | 'inserts job'
  | 'sets expiry'
  /** Sets a field of a map or struct, like `Map.put/3`. */
  | 'sets field'
  /** Serialises its argument to text or bytes. */
  | 'encodes'
  | 'decodes'
  /** Does setup that is only needed when the application is not running, as in `bin/shop eval Shop.Release.migrate`. */
  | 'prepares a command'
  | 'sends'
  | 'repeats'
  | 'another process'
  | 'calls a server'
  /** Sends a request with side effects to an external system, and waits for the response. */
  | 'asks another system'
  | `reads ${'wall' | 'monotonic'} clock`
  | `${'converts' | 'shifts' | 'subtracts'} time`;

/**
 * Describes a library function. Properties of type `number` are zero-based argument indexes. A rule skips the function if a property that
 * it needs is missing.
 */
export interface LibraryFunction {
  readonly does: LibraryEffect;
  /** Limits the entry to package versions older than this. The entry is also used if no other matches the call's arity. */
  readonly before?: readonly [name: string, version: string];
  /** `isolates` and `needs a cluster` do not apply if the first argument is one of these atoms. */
  readonly notFor?: readonly string[];
  /** Whether the function sends a query or command to the Raft state machine named by its first argument. */
  readonly raft?: true;
  /** The argument that lists the voters to start. */
  readonly members?: number;

  /** The argument that names the cache or store. Absent if the module itself is the store. */
  readonly store?: number;
  readonly key?: number;
  /** The argument that holds the stored or sent value, or the function that computes it. */
  readonly value?: number;
  /** Whether the function fills the cache only on a miss. The key is the argument before `value`. */
  readonly onMiss?: true;
  /** Set if the function overwrites the value at `key`: the atomic alternative to recommend for a read followed by this write. */
  readonly atomic?: string;
  /** The option, or the field of an item, with which one entry overrides the cache's time to live. It is in milliseconds. */
  readonly ttl?: string;
  /** Whether `ttl` may be `:infinity`. */
  readonly takesInfinity?: true;
  /** Whether the store is typically written only once, at startup. */
  readonly writtenOnce?: true;
  /**
   * Set if the arguments from `key` or `value` onwards leave the VM: a phrase for messages, such as `is written to disk`. Not needed for
   * broadcasts and remote calls.
   */
  readonly leaves?: string;
  /** Whether `leaves` excludes the arguments after `value`. */
  readonly onlyValue?: true;
  /**
   * Set if `value` is a command, `[verb, key, …]`. `reads` lists the verbs that read the key. `writes` maps each verb that overwrites it to
   * the index of the new value.
   */
  readonly commands?: { readonly reads: readonly string[]; readonly writes: Readonly<Record<string, number>> };

  /** Whether the function only builds an operation that runs later, as `Ecto.Multi` does. */
  readonly deferred?: true;
  /** Whether repeating the call is usually harmless. */
  readonly idempotent?: true;
  /** The default time unit of the result, if not `second`. */
  readonly unit?: string;

  /** Whether the function returns a single row. The variant without `!` returns `nil` if there is none. */
  readonly oneRow?: true;

  readonly topic?: number;
  /** Whether subscribers receive a struct whose `event` field is the `value` argument. */
  readonly isEvent?: true;

  /** The arguments of a registration: the name, the process (absent if it is the caller), and the conflict resolver. */
  readonly name?: number;
  readonly process?: number;
  readonly resolver?: number;
  /** Whether `use` imports the function, so that calls to it are unqualified. */
  readonly isImported?: true;
  /** The return value, as Elixir source, when the name is already registered. */
  readonly taken?: string;
  /** The library starts the process again on another node when its node goes away. */
  readonly takesOver?: true;
  /** Whether callers are expected to look a name up first and to resolve conflicts themselves. */
  readonly guarded?: true;
  /** Set if the function looks up the name in its last argument: the result for an unregistered name (`:undefined`, `nil` or `[]`). */
  readonly absent?: 'undefined' | 'nil' | 'empty';
  /** Set if the function returns the nodes or members visible to the caller: whether the result includes the local node. */
  readonly visible?: 'with this node' | 'others';
  /** Atoms that make an `others` result include the local node, when passed directly or in a list. */
  readonly selfWith?: readonly string[];

  /** The argument that names the target node of a single-node call. */
  readonly node?: number;
  /** The argument that holds the code to run remotely: a function, or the module of `module, function, args`. */
  readonly runs?: number;
  /** Whether the call blocks until another node replies. */
  readonly waits?: true;
  /** The arities that wait without a timeout. */
  readonly endless?: readonly number[];
  /** The arities whose last argument is a timeout or a map of options, in which `timeout` defaults to `:infinity`. */
  readonly timeoutInOptions?: readonly number[];
  /** Whether the leading node list may be omitted. A call of the same arity then ends with a timeout instead. */
  readonly optionalNodes?: true;
  /** How a multi-node call reports failures: as `{replies, bad_nodes}`, or as a list with `{:ok, value}` or an error per node. */
  readonly failures?: 'pair' | 'list';
  /** Whether the function returns `{:badrpc, reason}` on failure. */
  readonly badrpc?: true;
  /** The function returns remote pids only if one of its arguments is this atom. */
  readonly remoteWith?: string;
  /** Whether the result may contain remote pids, although `does` is not `finds processes`. */
  readonly remotePids?: true;
  /** The callback that the call triggers in a server addressed by its module name. The message is the argument after that name. */
  readonly callback?: 'handle_call' | 'handle_cast';
}

/**
 * Replacements for functions that do not exist. In `call`, `$1` and `$2` are the original arguments. `note` is for anything the user must
 * check.
 */
export type Replacements = readonly (readonly [invented: string, call: string, note?: string])[];
