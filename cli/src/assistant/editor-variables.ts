/** Chooses the environment variables of a run from the user's shell and VS Code's settings, as the editor does for its own runs. */

import { connect } from 'node:net';
import path from 'node:path';
import { json } from 'node:stream/consumers';
import * as z from 'zod/v4';
import type { LabTool } from '../../../core/lab/options';
import { mcpShellName, mcpVariablesName, type ShellReply, type Variables, verifyVariables } from '../../../core/lab/variables';
import { Failure } from '../failure';
import type { LabRequest } from './arguments';
import { filesBelow } from './project-files';

const variablesSchema = z.record(z.string(), z.string()).default({});
const settingsSchema = z.strictObject({ race: variablesSchema, drill: variablesSchema });

/** Asks VS Code for the environment of the user's shell in `directory`. In other clients, it is the server's own. */
export async function shellEnvironment(directory: string, signal: AbortSignal): Promise<NodeJS.ProcessEnv> {
  const address = process.env[mcpShellName];
  if (!address) return process.env;
  const socket = connect({ path: address, signal });
  socket.write(`${JSON.stringify(directory)}\n`);
  const gone = { error: 'VS Code did not send the variables of the user’s shell. Ask the user to restart this server.' };
  const reply = (await json(socket).catch(() => gone)) as ShellReply;
  if ('error' in reply) throw new Failure(reply.error);
  return reply.variables;
}

/** `named` are the absolute paths of the request's `files`. */
export function editorVariables(tool: LabTool, request: LabRequest, directory: string, named: readonly string[]): Variables {
  const settings = readSettings();
  if (tool !== 'verify') return settings['fromTests' in request && request.fromTests ? 'race' : tool];
  const files =
    named.length > 0
      ? named.flatMap((each) => [each, ...filesBelow(each)])
      : ['test/netsplit', 'apps'].flatMap((folder) => filesBelow(path.join(directory, folder)));
  const kinds = ['race', 'drill'] as const;
  const used = kinds.filter((kind) => files.some((file) => file.endsWith(`.${kind}.exs`)));
  const usual = 'fromTests' in request && request.fromTests ? [] : kinds;
  const variables = verifyVariables(used.length > 0 ? used : usual, settings);
  if ('env' in variables) return variables.env;
  throw new Failure(
    `${variables.conflict} differs between netsplit.race.env and netsplit.drill.env, so races and drills cannot be verified together. Name only one kind in \`files\`.`,
  );
}

function readSettings(): z.output<typeof settingsSchema> {
  try {
    return settingsSchema.parse(JSON.parse(process.env[mcpVariablesName] || '{}'));
  } catch {
    throw new Failure(`${mcpVariablesName} is not valid. Unset it, or use JSON such as {"race": {"PGPORT": "5433"}, "drill": {}}.`);
  }
}
