// npm run quality -- DIR: lints the labelled repositories and the planted bugs, and compares the result with test/corpus/score.tsv.
import { once } from 'node:events';
import { existsSync, readdirSync, realpathSync } from 'node:fs';
import path from 'node:path';
import { parseArgs } from 'node:util';
import { parentPort, Worker } from 'node:worker_threads';
import { countWithNoun } from '../core/text/words';
import { corpusFolder } from './generated/corpus';
import { compare } from './quality/compare';
import { measure } from './quality/measure';
import { type Repository, readRepositories, readScore, type ScoreEntry, writeScore } from './quality/tables';

const usage = `Usage: npm run quality -- DIR [--only PATTERN] [--verbose] [--update] [--tables FOLDER]

DIR holds the repositories as owner__name.
  --only     measures the repositories whose name, planted bug, labelled rule or table matches this regular expression
  --verbose  also lists each right finding and planted bug that is not reported, and each wrong finding that is
  --update   accepts the result: rewrites the measured repositories' rows of score.tsv
  --tables   uses another folder than test/corpus`;

const workerCount = 2;

const checkoutOf = (folder: string, { name }: Repository): string => path.resolve(folder, name.replace('/', '__'));

/** A fetch that failed leaves a folder with nothing but `.git`. */
const hasFiles = (checkout: string): boolean => existsSync(checkout) && readdirSync(checkout).some((name) => name !== '.git');

function fetchCommand(folder: string, repository: Repository): string {
  const checkout = `'${checkoutOf(folder, repository).replaceAll("'", "'\\''")}'`;
  const fetch = `fetch --depth 1 https://github.com/${repository.name} ${repository.commit}`;
  return `git init -q ${checkout} && git -C ${checkout} ${fetch} && git -C ${checkout} checkout -q FETCH_HEAD`;
}

function readOptions() {
  try {
    const [text, flag] = [{ type: 'string' }, { type: 'boolean' }] as const;
    const { values, positionals } = parseArgs({
      options: { only: text, tables: text, update: flag, verbose: flag },
      allowPositionals: true,
    });
    const [folder] = positionals;
    if (!folder || positionals.length > 1) throw new Error('Name one directory.');
    return { ...values, folder, tables: values.tables ?? corpusFolder, only: new RegExp(values.only ?? '') };
  } catch (error) {
    console.error(`${(error as Error).message}\n\n${usage}`);
    return process.exit(2);
  }
}

/** Returns the entries by repository. A repository that cannot be measured is named on stderr and left out. */
async function measureAll(folder: string, repositories: readonly Repository[]): Promise<ReadonlyMap<string, readonly ScoreEntry[]>> {
  const measured = new Map<string, readonly ScoreEntry[]>();
  // Start with the repositories that have the most planted bugs. They take longest, and the workers should finish together.
  const queue = [...repositories].sort((a, b) => a.plants.length - b.plants.length);
  async function work(): Promise<void> {
    let worker: Worker | undefined;
    for (let next = queue.pop(); next; next = queue.pop()) {
      worker ??= new Worker(new URL(import.meta.url));
      worker.postMessage([realpathSync(checkoutOf(folder, next)), next]);
      try {
        const [entries] = await once(worker, 'message');
        measured.set(next.name, entries);
        if (measured.size % 20 === 0) console.error(`${measured.size} of ${repositories.length} repositories`);
      } catch (error) {
        console.error(`not measured: ${next.name}: ${(error as Error).message}`);
        worker = undefined;
      }
    }
    await worker?.terminate();
  }
  await Promise.all(Array.from({ length: workerCount }, work));
  return measured;
}

/** Returns the exit status. */
async function main(): Promise<number> {
  const { folder, tables, only, update, verbose } = readOptions();
  const score = readScore(tables);
  const chosen = readRepositories(tables).filter(({ name, labels, plants }) =>
    [name, ...labels.flatMap(({ rule, table }) => [rule, table]), ...plants.map(({ id = '' }) => id)].some((word) => only.test(word)),
  );
  if (chosen.length === 0) {
    console.error(`No repository in ${tables} matches ${only}.`);
    return 2;
  }
  const present = chosen.filter((each) => hasFiles(checkoutOf(folder, each)));
  const absent = chosen.filter((each) => !present.includes(each));
  const needed = absent.filter(({ name, plants }) => plants.length > 0 || score.some(({ repository }) => repository === name));
  if (needed.length > 0 || present.length === 0) {
    console.error('Nothing was measured: repositories are missing. Fetch them and run this again, or pass `--only`:\n');
    for (const repository of needed.length > 0 ? needed : absent) console.error(fetchCommand(folder, repository));
    return 1;
  }

  const measured = await measureAll(folder, present);
  const entries = [...measured.values()].flat();
  const labels = present.flatMap((each) => each.labels);
  const { regressions, newWarnings, disagreements, summary } = compare(entries, score, labels);
  console.log([...(verbose ? disagreements : []), ...newWarnings, ...regressions, ...summary].join('\n'));
  const skipped = absent.flatMap((each) => each.labels).length;
  if (skipped > 0) console.log(`Skipped ${countWithNoun(skipped, 'label')} in repositories that are neither checked out nor in the score.`);
  if (update) writeScore(tables, [...score.filter(({ repository }) => !measured.has(repository)), ...entries]);
  const counts = `${countWithNoun(regressions.length, 'regression')}, ${countWithNoun(newWarnings.length, 'new warning')}`;
  console.log(`${counts} in ${measured.size} of ${present.length} repositories.${update ? ' The score is updated.' : ''}`);
  return measured.size < present.length || (regressions.length > 0 && !update) ? 1 : 0;
}

if (parentPort) parentPort.on('message', async (job: Parameters<typeof measure>) => parentPort?.postMessage(await measure(...job)));
else process.exitCode = await main();
