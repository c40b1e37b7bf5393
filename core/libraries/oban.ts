/** Oban: a job queue stored in the database. */
import type { Behaviours, Library, LibraryFunctionTable, Packages } from './library';
import { needsDatabasePreset, type PartKind } from './part';
import { type DeclaredVersion, isKnownToBeAtLeast } from './versions';

export const oban: Library = {
  name: 'Oban',
  partition: {
    majority: 'Nodes that can reach the database continue, even if they are a minority.',
    minority: 'Nodes that cannot reach it start no new jobs. Running jobs continue, and may be rescued and run again elsewhere.',
    heal: 'The jobs table is the only state. A job that was rescued runs again.',
  },
  needs: [
    'The default `Oban.Peers.Database`. `Oban.Peers.Global` is prone to split-brain, as :global is.',
    'Idempotent workers. If a node crashes between the effect and the update, the job is rescued and runs again.',
  ],
  references: ['https://hexdocs.pm/oban/periodic_jobs.html', 'https://hexdocs.pm/oban/Oban.Peer.html'],
};

export const functions: LibraryFunctionTable = [['Oban', 'inserts job', 'insert insert_all']];

/** The Ecto schema of the jobs table. */
export const jobSchema = 'Oban.Job';

export const behaviours: Behaviours = { 'Oban.Worker': { callbacks: 'perform/1 timeout/1 backoff/1', per: 'job' } };

export const leaderPerSide = 'With `Oban.Peers.Global`, each side of a partition elects its own leader.';

export const parts: readonly PartKind[] = [
  {
    ...oban,
    ...needsDatabasePreset,
    id: 'oban',
    heading: 'Oban jobs',
    purpose: 'jobs',
    glance: [needsDatabasePreset.glance[0], needsDatabasePreset.glance[1], 'Orphaned jobs run again only if rescued'],
    found: [{ child: 'Oban', name: 'Oban, started with {0}' }],
    cases: [
      {
        when: { setting: 'peer', is: 'Oban.Peers.Global' },
        note: leaderPerSide,
        isCaveat: true,
      },
      {
        when: { setting: 'engine', is: 'Oban.Engines.Lite' },
        note: 'With `Oban.Engines.Lite`, the jobs are in a SQLite file, which nodes on other machines do not share.',
        isCaveat: true,
      },
    ],
  },
];

/** Recovery is slow because the leader's lease lasts 30 s, and other nodes try to acquire it only every 30 s. */
export const packages: Packages = { oban: { version: '2.24.0', requirement: '~> 2.18', service: 'postgres', recoversInMs: 75_000 } };

/** An Oban plugin (a "service" since 2.24), which the config can refer to by module or by key. */
export interface Plugin {
  readonly modules: readonly string[];
  readonly key: string;
}

/** Whether the project's Oban is known to take services as top-level keys, such as `lifeline:`. Older versions raise on those keys. */
export const hasServiceKeys = (oban: DeclaredVersion | undefined): boolean => isKnownToBeAtLeast(oban, '2.24');

export const cron: Plugin = { modules: ['Oban.Plugins.Cron', 'Oban.Cron'], key: 'cron' };
export const lifeline: Plugin = { modules: ['Oban.Plugins.Lifeline', 'Oban.Lifeline'], key: 'lifeline' };

/** The plugins of Oban and Oban Pro that are known not to rescue jobs. */
export const otherPlugins =
  /^Oban\.(?:(?:Pro\.|Web\.)?Plugins\.)?(?:(?:Dynamic)?(?:Cron|Pruner|Queues|Prioritizer|Scaler|Partitioner)|Reindexer|Gossip|Repeater|Stager|Stats|Relay|Met)$/;

/** Engines whose default notifier is `Oban.Notifiers.PG`. All others default to `Oban.Notifiers.Postgres`. */
export const enginesWithoutPostgres: readonly string[] = ['Oban.Engines.Lite', 'Oban.Engines.Dolphin'];

/** The named groups for `unique: [states: …]` that include `executing`. The only group without it is `:scheduled`. */
export const groupsWithExecuting: readonly string[] = ['all', 'incomplete', 'successful'];
