/** Plans how to migrate and seed a Repo, following the project's Mix aliases. */
import path from 'node:path';
import type { Aliases } from '../nodes/aliases';
import type { Repo } from './plan';

/** One `mix ecto.migrate`. */
export interface MigrationStep {
  readonly paths: readonly string[];
  readonly prefix: string | null;
}

/** The argument of `Netsplit.Database.Migrations.run/1`. Paths are relative to the project's root, or absolute. */
export interface MigrationPlan {
  readonly repo: string;
  /** The source directory that holds the Repo's migrations and structure dump, such as `priv/repo`. */
  readonly priv: string;
  /** The structure dump to load first, if any: the working directory and `--dump-path` of the `ecto.load` task in an alias. */
  readonly structure: { readonly directory: string; readonly file: string | null } | null;
  readonly steps: readonly MigrationStep[];
}

type CommandWords = readonly string[];
type ProjectAliases = Aliases['projects'][number];

/** Splits one entry of an alias into Mix tasks, including those nested in `do` and `cmd`. */
function tasksIn(words: CommandWords): readonly CommandWords[] {
  if (words[0] !== 'do' && words[0] !== 'cmd') return [words];
  const tasks: string[][] = [[]];
  // A quoted command line arrives as one word, so split it.
  const rest = words[0] === 'cmd' && words.length === 2 ? (words[1] ?? '').split(/\s+/) : words.slice(1);
  for (const word of rest) {
    if (!['+', '&&', ','].includes(word)) tasks.at(-1)?.push(word.replace(/,$/, ''));
    if (['+', '&&'].includes(word) || word.endsWith(',')) tasks.push([]);
  }
  return tasks.flatMap((task) => {
    const start = task.indexOf('mix') + 1;
    return start > 0 ? tasksIn(task.slice(start)) : [task.slice(task[0] === '--app' ? 2 : 0)];
  });
}

/**
 * Expands `mix NAME …` to the tasks that it runs. As in Mix, an alias that names itself runs the original task, which gets the arguments.
 * Otherwise its last task gets them.
 */
function expandAlias(
  aliases: ProjectAliases['aliases'],
  [name = '', ...args]: CommandWords,
  open: readonly string[] = [],
): readonly CommandWords[] {
  const tasks = Object.hasOwn(aliases, name) && !open.includes(name) ? aliases[name]?.flatMap(tasksIn) : undefined;
  if (!tasks) return [[name, ...args]];
  const own = tasks.findIndex(([task]) => task === name);
  const receiver = own >= 0 ? own : tasks.length - 1;
  return tasks.flatMap((task, index) => expandAlias(aliases, index === receiver ? [...task, ...args] : task, [...open, name]));
}

function flagValues(words: CommandWords, ...flags: readonly string[]): readonly string[] {
  return words.flatMap((word, index) => {
    const flag = flags.find((name) => word.startsWith(`${name}=`));
    return flag ? [word.slice(flag.length + 1)] : flags.includes(word) ? words.slice(index + 1, index + 2) : [];
  });
}

/** What the `test` alias of a project does before the tests, apart from building the code and the database. */
export interface SeedPlan {
  readonly application: string | null;
  /** `mix run` and the project's own tasks. They run in the VM of the tests, whose connections are guarded. */
  readonly tasks: readonly CommandWords[];
  /** The other steps, for a message. */
  readonly omitted: readonly string[];
}

export function planSeeds({ projects, ownTasks = [] }: Aliases): readonly SeedPlan[] {
  const isSeed = ([name = '', ...args]: CommandWords) => (name === 'run' ? !args.includes('--no-halt') : ownTasks.includes(name));
  const isBuild = ([name = '']: CommandWords) => /^(?:ecto\.(?:create|drop|load|migrate)|ash\.setup|compile|app\.\w+)$/.test(name);
  return projects.map(({ application, aliases }) => {
    // A program may run in another directory or Mix environment, so do not take `cmd` apart.
    const opaque = Object.entries(aliases).map(([name, tasks]) => [
      name,
      tasks.map((words) => (words[0] === 'cmd' ? ['a program'] : words)),
    ]);
    const all = expandAlias(Object.fromEntries(opaque), ['test']);
    const end = all.findIndex(([name]) => name === 'test');
    // Without a `test` step, the last one runs the tests itself.
    const steps = all.slice(0, end).filter((words) => !isBuild(words));
    const omitted = [...steps.filter((words) => !isSeed(words)), ...(end < 0 ? all.slice(-1) : [])];
    return { application, tasks: steps.filter(isSeed), omitted: omitted.map(([name = '']) => name) };
  });
}

const setupAliases = ['ecto.setup', 'setup', 'ecto.reset'];

/**
 * Plans the structure load and migration steps of a Repo. `isFirst` marks the first Repo on an empty database. Other Repos load a dump only
 * if `ecto.load` names them with `--repo`.
 */
export function planMigrations(repo: Repo, { projects, directories }: Aliases, mixEnv: string, isFirst: boolean): MigrationPlan {
  const directoryOf = (application: string | null | undefined) =>
    application && Object.hasOwn(directories, application) ? (directories[application] ?? '.') : '.';
  const priv = path.join(directoryOf(repo.application), repo.priv ?? 'priv/repo');
  const standard: MigrationStep = { paths: [path.join(priv, 'migrations')], prefix: null };
  const preferred = mixEnv === 'test' ? ['test', ...setupAliases] : [...setupAliases, 'test'];

  const found = projects.map(({ application, aliases }) => {
    const directory = directoryOf(application);
    const located = (file: string) => (path.isAbsolute(file) ? file : path.join(directory, file));
    const runs = (name: string, wanted: string) =>
      expandAlias(aliases, [name]).filter((words) => {
        const named = flagValues(words, '-r', '--repo');
        const isListed = application === null ? repo.listed : repo.listedBy.includes(application);
        return words[0] === wanted && (named.length > 0 ? named.includes(repo.name) : isListed);
      });
    const stepsOf = (name: string) =>
      runs(name, 'ecto.migrate').map((words): MigrationStep => {
        const paths = flagValues(words, '--migrations-path').map((file) => path.normalize(`${located(file)}/.`));
        return { paths: paths.length > 0 ? paths : standard.paths, prefix: flagValues(words, '--prefix').at(-1) ?? null };
      });
    // An alias outside `preferred` may migrate only data or tenants. Use it only if it is `ecto.migrate` itself, creates the database, or
    // runs the default migrations together with others.
    const isWhole = (name: string) =>
      name === 'ecto.migrate' ||
      runs(name, 'ecto.create').length > 0 ||
      stepsOf(name).some((step) => step.paths.length > 1 && coversStep(step, standard));
    const names = [
      ...preferred,
      ...['ecto.migrate', ...Object.keys(aliases)].filter((name) => Object.hasOwn(aliases, name) && isWhole(name)),
    ];
    const load = [...preferred, ...Object.keys(aliases)].flatMap((name) => runs(name, 'ecto.load'))[0];
    const file = load && flagValues(load, '-d', '--dump-path').at(-1);
    const isLoaded = load && (isFirst || flagValues(load, '-r', '--repo').length > 0);
    return {
      steps: names.map(stepsOf).find((steps) => steps.length > 0) ?? [],
      structure: isLoaded ? { directory, file: file === undefined ? null : located(file) } : null,
    };
  });

  const all = found.flatMap(({ steps }) => steps);
  // Drop a step whose directories another step covers: migration versions may interleave across directories, so they must run together.
  const steps = all.filter((step, index) => !all.some((other, at) => coversStep(other, step) && (at < index || !coversStep(step, other))));
  return {
    repo: repo.name,
    priv,
    structure: found.find(({ structure }) => structure)?.structure ?? null,
    steps: steps.length > 0 ? steps : [standard],
  };
}

const coversStep = (step: MigrationStep, other: MigrationStep) =>
  step.prefix === other.prefix && other.paths.every((file) => step.paths.includes(file));

/** The result of `Netsplit.Database.Migrations.run/1`. */
export interface MigrationResult {
  /** Whether a structure dump was loaded or any migration was found. */
  readonly found: boolean;
  /** The planned directories that have no migrations. Left empty if a structure dump was loaded. */
  readonly empty: readonly string[];
  /** Directories in the Repo's `priv` that hold migrations but are not in the plan, such as `tenant_migrations`. */
  readonly others: readonly string[];
}

export function migrationNotes({ repo }: MigrationPlan, { found, empty, others }: MigrationResult): readonly string[] {
  const consequence = found ? '' : ', so the lab created no tables for it';
  return [
    ...(empty.length > 0 ? [`${repo} has no migrations in ${empty.join(', ')}${consequence}.`] : []),
    ...(others.length > 0
      ? [
          `The migrations in ${others.join(', ')} were not run. If ${repo} needs them, name them where the \`test\` alias runs \`ecto.migrate\`.`,
        ]
      : []),
  ];
}
