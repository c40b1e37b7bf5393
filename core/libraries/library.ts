/** What the file of a library may say. Types only. */

/** What is known of a library or a service that clusters are built on. Hovers, reviews and decisions read it. */
export interface Library {
  /** As in a heading: `Raft with :ra`. */
  readonly name: string;
  /** What each side has while the network is split, and what happens afterwards. */
  readonly partition: { readonly majority: string; readonly minority: string; readonly heal: string };
  /** Without these it does not do what it promises. */
  readonly needs: readonly string[];
  readonly references: readonly string[];
}

/** By their names in `mix.exs`, separated by spaces. `*` at the end stands for any text. */
export type Packages = Readonly<Record<string, Package>>;

export interface Package {
  /** It is there to talk to other nodes: a project that has it is a cluster. */
  readonly cluster?: true;
  /** The version that this file describes, and the versions that generated code asks for. */
  readonly version?: string;
  readonly requirement?: string;
  /** From this version up to `version`, none exports a function that `exports.tsv` lacks. Without it, only the listed versions are known. */
  readonly exportsSince?: string;
  /** It finds nodes, or it replaces distributed Erlang and is called so. */
  readonly discovery?: 'by itself' | 'by topologies';
  readonly transport?: string;
  /** For a drill: how long it may take to recover from a fault, how long after a boot it begins to work, and how far apart nodes must boot. */
  readonly recoversInMs?: number;
  readonly warmsUpInMs?: number;
  readonly bootsApartMs?: number;
  /** These times hold only for a project whose code matches this. */
  readonly waitsOnlyWith?: RegExp;
  /** What a project that has it runs beside its nodes. */
  readonly service?: 'postgres' | 'store' | 'redis' | 'etcd' | 'kafka';
}

/** By the module that `use` or `@behaviour` names. */
export type Behaviours = Readonly<Record<string, Behaviour>>;

export interface Behaviour {
  /** Separated by spaces: `init/1 handle_call/3`. */
  readonly callbacks: string;
  /** They run in one process, which keeps its state in their last argument. */
  readonly isProcess?: true;
  /** Its module has `call` and `stop`, which exit like those of `GenServer`. */
  readonly isServer?: true;
  /** Many processes run them at once: one for each `request`, `job`, … that ends with it, or a `pool` that stays. */
  readonly per?: string;
  /** `use MyAppWeb, :live_view` brings it too. */
  readonly usedAs?: string;
  /** Any function counts as a callback that takes this struct, or a variable of this name. */
  readonly takes?: { readonly struct: string; readonly variable: string };
  /** So does any public function of this arity in its module. */
  readonly anyOfArity?: number;
}

/**
 * Names are separated by spaces, and each also stands for itself with `!`. `join` holds for any arity, `join/3` for one; the first row that fits
 * counts. A child `{Module, options}` counts as `start_link`. Where a project says `use Nebulex.Cache`, the row holds for the module that says so.
 */
export type Functions = readonly (readonly [module: string, does: Doing, names: string, how?: Omit<LibraryFunction, 'does'>])[];

export type Doing =
  | `${'reads' | 'inserts' | 'changes' | 'declares'} rows`
  | 'transaction'
  /** Runs the function that it is given for one caller at a time. */
  | 'isolates'
  | 'takes lock'
  /** A cache holds copies that each node keeps for itself; a store holds the data itself. */
  | `${'starts' | 'reads' | 'fills' | 'clears'} cache`
  | `${'reads' | 'writes' | 'deletes from' | 'empties' | 'creates'} store`
  | `tells ${'all nodes' | 'one node'}`
  | 'listens'
  | 'stops listening'
  | 'runs on other nodes'
  /** Anything else that only makes sense with other nodes. */
  | 'needs a cluster'
  | `${'lists' | 'monitors' | 'spreads work over'} nodes`
  | 'reads request'
  /** In the whole cluster. Its module counts as a registry in `{:via, module, name}`. */
  | 'registers name'
  /** Its answer may hold processes of any node. */
  | 'finds processes'
  /** Runs the child that it is given on one node of the cluster. */
  | 'starts singleton'
  /** Like `DynamicSupervisor.start_child/2`: the second argument is the child. */
  | 'starts child'
  /** Forms a group that decides by majority. */
  | 'starts voters'
  | 'draws at random'
  | 'sends mail'
  | 'inserts job'
  | 'sets expiry'
  /** Like `Map.put/3`. */
  | 'sets field'
  /** Answers its argument as text or bytes. */
  | 'encodes'
  | 'decodes'
  /** Only needed where no application runs: `bin/shop eval Shop.Release.migrate`. */
  | 'prepares a command'
  | 'sends'
  | 'repeats'
  | 'another process'
  | 'calls a server'
  /** Changes something there, and waits for the answer. */
  | 'asks another system'
  | `reads ${'wall' | 'monotonic'} clock`
  | `${'converts' | 'shifts' | 'subtracts'} time`;

/** A number is the index of an argument, from 0. A rule that needs what is left out says nothing about the function. */
export interface LibraryFunction {
  readonly does: Doing;
  /** The row is for older versions of a package. It wins where the project has such a one, or where no other row has the arity. */
  readonly before?: readonly [name: string, version: string];
  /** It neither isolates nor needs a cluster where its first argument is one of these atoms. */
  readonly notFor?: readonly string[];
  /** It queries or commands the Raft state machine that its first argument names. */
  readonly raft?: true;
  /** The list of the voters that it starts. */
  readonly members?: number;

  /** The cache or store; absent where the module itself is one. */
  readonly store?: number;
  readonly key?: number;
  /** What is kept or sent, or the function that makes it. */
  readonly value?: number;
  /** It fills the cache only where the key, the argument before `value`, has no entry. */
  readonly onMiss?: true;
  /** It overwrites the value of `key`. This is what to use in place of a read and this write. */
  readonly atomic?: string;
  /** It is mostly written once, while the system starts. */
  readonly settled?: true;
  /** Where the arguments from `key` or `value` on leave the VM: `is written to disk`. Broadcasts and remote calls need not say. */
  readonly leaves?: string;
  /** The arguments behind `value` stay here. */
  readonly onlyValue?: true;
  /** Its `value` is a command, `[verb, key, …]`: the verbs that read the key, and of those that overwrite it the index of the new value. */
  readonly commands?: { readonly reads: readonly string[]; readonly writes: Readonly<Record<string, number>> };

  /** It only describes work that runs later. */
  readonly deferred?: true;
  /** Doing it twice is mostly as good as once. */
  readonly idempotent?: true;
  /** The unit of its answer where none is given, unless that is `second`. */
  readonly unit?: string;

  /** It answers one row; without `!`, `nil` where there is none. */
  readonly oneRow?: true;

  readonly topic?: number;
  /** Subscribers get a struct whose `event` is the `value`. */
  readonly isEvent?: true;
  /** The function of the same module that tells this node only. */
  readonly locally?: string;

  /** The name that is registered, its process unless that is the caller, and what decides between two processes of one name. */
  readonly name?: number;
  readonly process?: number;
  readonly resolver?: number;
  /** A `use` imports it, so its calls name no module. */
  readonly isImported?: true;
  /** The answer where another process has the name, in Elixir. */
  readonly taken?: string;
  /** The library starts the process again on another node when its node goes away. */
  readonly takesOver?: true;
  /** Its users look a name up first, and resolve conflicts themselves. */
  readonly guarded?: true;
  /** It looks up one name, its last argument, and answers this where nobody has it: `:undefined`, `nil`, `[]`. */
  readonly absent?: 'undefined' | 'nil' | 'empty';
  /** It answers the nodes or members that can be seen from here. */
  readonly visible?: 'with this node' | 'others';
  /** Atoms that add this node to `others`, as an argument or in a list. */
  readonly selfWith?: readonly string[];

  /** The node, where it runs on one. */
  readonly node?: number;
  /** What runs there: a function, or a module that a name and arguments follow. */
  readonly runs?: number;
  /** It waits for the answer of another node. */
  readonly waits?: true;
  /** The arities that wait without a time limit. */
  readonly endless?: readonly number[];
  /** The arities whose last argument is a timeout or a map of options, in which `timeout` defaults to `:infinity`. */
  readonly timeoutInOptions?: readonly number[];
  /** The nodes, its first argument, may be left out: then the same arity ends with a timeout. */
  readonly optionalNodes?: true;
  /** How a call to many nodes tells who failed: `{replies, bad_nodes}`, or a list with `{:ok, value}` or a failure for each. */
  readonly failures?: 'pair' | 'list';
  /** It answers `{:badrpc, reason}` where it fails. */
  readonly badrpc?: true;
  /** It finds processes of other nodes only where an argument is this atom. */
  readonly remoteWith?: string;
  /** Beside what it does, it answers like one that finds processes. */
  readonly remotePids?: true;
  /** What runs in the server that is called by the name of its module; the message stands behind that name. */
  readonly callback?: 'handle_call' | 'handle_cast';
}

/** For a function that does not exist: the call to make instead, with its arguments as `$1`, `$2`, and what the user has to check, if anything. */
export type Replacements = readonly (readonly [invented: string, call: string, note?: string])[];
