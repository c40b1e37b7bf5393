/** Has the language server read a `mix.exs` or a config file, since the editor has no parser. */
import type { Uri } from 'vscode';
import { decodeLossy } from '../../../core/text/encoding';
import { type ScriptOutline, scriptOutlineRequest } from '../../../core/workspace/protocol';
import { askServer } from '../server/requests';
import { readRegularFile } from './files';

/** How long a command or the Testing view waits for a server that is starting or busy. */
const patienceMs = 3000;

const answers = new Map<string, { readonly text: string; readonly outline: ScriptOutline }>();

/** If the server does not answer, or the file has a syntax error, returns the last outline of the file, if there is one. */
export async function outlineAt(file: Uri): Promise<ScriptOutline | undefined> {
  const text = await readRegularFile(file).then(decodeLossy, () => '');
  if (answers.get(`${file}`)?.text !== text) {
    const asked = askServer<ScriptOutline | null>(scriptOutlineRequest, { text });
    const kept = asked.then((outline) => outline && answers.set(`${file}`, { text, outline }));
    await Promise.race([kept, new Promise((resolve) => setTimeout(resolve, patienceMs))]);
  }
  return answers.get(`${file}`)?.outline;
}
