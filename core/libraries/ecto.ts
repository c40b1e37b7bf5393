/** Ecto: its database functions, query modules and partition behaviour. Entries for `Ecto.Repo` apply to every Repo of the project. */
import type { LibraryFunctionTable, Packages } from './library';
import { needsDatabasePreset, type PartKind } from './part';
import { postgres } from './postgres';

export const functions: LibraryFunctionTable = [
  ['Ecto.Repo', 'reads rows', 'one get get_by', { oneRow: true }],
  ['Ecto.Repo', 'reads rows', 'all reload stream preload all_by'],
  ['Ecto.Repo', 'inserts rows', 'insert insert_all', { leaves: 'is written to the database' }],
  ['Ecto.Repo', 'changes rows', 'update insert_or_update update_all', { leaves: 'is written to the database' }],
  ['Ecto.Repo', 'changes rows', 'delete delete_all'],
  ['Ecto.Repo', 'transaction', 'transaction transact'],
  ['Ecto.UUID', 'draws at random', 'generate'],
  ['Ecto.Multi', 'inserts rows', 'insert insert_all', { deferred: true }],
  ['Ecto.Multi', 'changes rows', 'update delete insert_or_update update_all delete_all', { deferred: true }],
  ['Ecto.Multi', 'transaction', 'run merge', { deferred: true }],
  ['Ecto.Schema', 'declares rows', 'schema embedded_schema typed_schema typed_embedded_schema'],
  ['Ecto.Migrator', 'prepares a command', 'with_repo'],
];

/** Modules with query macros. A variable in their arguments may be a query binding, like `u` in `from u in User`. */
export const queryModules = ['Ecto.Query', 'Ash.Query'];

export const pureModules = ['Ecto.Query', 'Ecto.Changeset', 'Decimal'];

/** Modules that build structs, ids and transactions, and run no query. */
export const builderModules = ['Ecto', 'Ecto.Multi', 'Ecto.UUID'];

export const changesetModule = 'Ecto.Changeset';

/** Matches the functions that return a new struct, without a changeset. */
export const structBuilders = /^(?:Kernel\.struct!?|(?:Ecto|\?)\.build_assoc)$/;

/** The functions of `Ecto.Changeset` that extend the changeset of their first argument, and cannot add a unique constraint. */
export const changesetSteps: readonly string[] = [
  ...'cast cast_assoc cast_embed change put_change put_assoc put_embed force_change update_change delete_change'.split(' '),
  ...'add_error optimistic_lock unsafe_validate_unique'.split(' '),
  ...'acceptance change confirmation exclusion format inclusion length number required subset'.split(' ').map((name) => `validate_${name}`),
  ...'assoc check exclusion foreign_key no_assoc'.split(' ').map((name) => `${name}_constraint`),
];

/** The other functions of `Ecto`, `Ecto.Changeset` and `Ecto.Query` that contexts import. None runs a query. */
export const importedFunctions: readonly string[] = [
  ...'get_change get_field fetch_change fetch_change! fetch_field fetch_field! unique_constraint'.split(' '),
  ...'from where select order_by limit lock preload join assoc ago from_now'.split(' '),
];

/** The steps of an `Ecto.Multi` that query rows. */
export const multiReads: readonly string[] = ['one', 'all', 'exists?'];

export const repoModule = 'Ecto.Repo';

export const usualNames = { 'Ecto.Repo': /Repo$|^repo$/ };

/** The functions that `use Ecto.Repo` defines for queries and transactions. */
export const repoFunctions: readonly string[] = [
  ...'get get_by one reload insert update insert_or_update delete query'.split(' ').flatMap((name) => [name, `${name}!`]),
  ...'all all_by stream preload aggregate exists? insert_all update_all delete_all'.split(' '),
  ...'transaction transact rollback in_transaction? checkout'.split(' '),
];

export const parts: readonly PartKind[] = [
  {
    ...postgres,
    ...needsDatabasePreset,
    id: 'repo',
    heading: 'Ecto databases',
    rules: /^repo-/,
    onlyInCluster: true,
    found: [{ use: 'Ecto.Repo', when: ['Postgres', 'MyXQL', 'Tds'].map((name) => ({ given: 'adapter', is: `Ecto.Adapters.${name}` })) }],
    cases: [{ when: { given: 'read_only', is: 'true' }, note: 'Read-only: on a replica it can return stale rows.', isCaveat: true }],
  },
  {
    id: 'sqlite',
    heading: 'SQLite databases',
    purpose: 'database',
    onlyInCluster: true,
    partition: {
      majority: 'Each machine has its own database file, with or without a partition.',
      minority: 'The same.',
      heal: 'Nothing is exchanged, unless a tool such as LiteFS replicates the file.',
    },
    glance: ['Uses its own file', 'Uses its own file', 'Nothing is exchanged'],
    needs: ['Keep data that all nodes must see in a database server, or replicate the file.'],
    found: [{ use: 'Ecto.Repo', when: ['Ecto.Adapters.SQLite3', 'Sqlite.Ecto2'].map((is) => ({ given: 'adapter', is })) }],
  },
];

export const packages: Packages = { ecto: { requirement: '~> 3.14' }, ecto_sql: { version: '3.13', requirement: '~> 3.10' } };

export const ectoFunctions = /(?:^|\.)Repo\.|^Ecto\./;

/** Matches modules whose functions are assumed to return a query, changeset or row of the same schema as their first argument. */
export const sameSchemaModules = /Repo$|^Ecto\.(?:Query|Changeset)$/;

export const storesWithOwnRule = ['Ecto.Repo', 'Ecto.Multi'];

/** Whether the call builds a transaction that runs later. */
export const isMulti = ({ module }: { readonly module?: string | undefined }): boolean => module === 'Ecto.Multi';
