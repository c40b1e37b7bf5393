/** Creates the scratch file that replaces a SQLite database, in the run's temporary directory. */
import { mkdtempSync } from 'node:fs';
import path from 'node:path';
import { LabError } from '../../error';
import { type NoArgument, request } from '../../nodes/protocol';
import { type CreateScratch, rethrowWithAdvice, routeOf, type UnmigratedScratch, versionsTablesOf } from '../adapter';
import { type Field, ScratchFile } from './scratch';

const sqliteAgentModule = 'Netsplit.Database.SQLite';
const createFileRequest = request<{ repo: string; file: string }, null>(sqliteAgentModule, 'create');
const query = request<{ file: string; sql: string }, string | number>(sqliteAgentModule, 'query');
const execute = request<{ file: string; sql: string }, null>(sqliteAgentModule, 'execute');
const listFieldTypes = request<NoArgument, readonly Field[]>(sqliteAgentModule, 'types');

export const createFile: CreateScratch<UnmigratedScratch> = async (run, keeper, group) => {
  const [{ name: id }] = group;
  const file = path.join(mkdtempSync(path.join(run.directory, 'sqlite-')), 'scratch.db');
  run.progress(`Creating the scratch file ${file}`);
  await keeper
    .call(createFileRequest, { repo: id, file })
    .catch(rethrowWithAdvice(() => `cannot create the scratch file. Check that \`mix ecto.create\` works for ${id}.`));
  const failed = rethrowWithAdvice(
    () =>
      `cannot read or restore the scratch file of ${id}. ` +
      'Only a migration may alter or drop the tables of the migrations, and neither the application nor its tests may delete the file.',
  );
  const connection = {
    query: (sql: string) => keeper.call(query, { file, sql }).then(String, failed),
    execute: (sql: string) => keeper.call(execute, { file, sql }).catch(failed),
  };

  const version = await connection.query('SELECT sqlite_version()');
  if (version.localeCompare('3.38', 'en', { numeric: true }) < 0)
    throw new LabError(`${id} uses SQLite ${version}, and the lab needs 3.38 or later. Update exqlite.`);

  const route = routeOf(group, file);
  const known = { id, repos: route.repos, name: file, versionsTables: versionsTablesOf(group) };
  return { route, open: async () => ScratchFile.open({ ...known, ...connection, fields: await keeper.call(listFieldTypes, {}) }) };
};
