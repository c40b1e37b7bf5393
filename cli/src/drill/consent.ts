/** Lists the functions that `--explore` will call and, on a terminal, asks for consent. Approved functions are remembered per project. */

import { createHash } from 'node:crypto';
import { appendFileSync, mkdirSync } from 'node:fs';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { option } from '../../../core/lab/advice';
import { countWithNoun } from '../../../core/text/words';
import { disk } from '../../../host/disk';
import { userCacheFolder } from '../../../host/user-folder';
import type { FunctionSurvey } from '../../../lab/history/traffic';
import { Failure } from '../failure';
import type { Host } from '../terminal/host';
import { oneLine } from '../terminal/text';

export function describeFunctionsToExplore({ functions, leftOut }: FunctionSurvey): string {
  return [
    functions.length > 0
      ? `${option('explore')} calls ${countWithNoun(functions.length, 'function')} with arguments that it makes up:`
      : `${option('explore')} finds no function to call.`,
    ...functions.map((name) => `  ${oneLine(name)}`),
    ...(functions.length > 0
      ? [
          'A fence stops new connections, programs and writes outside the copy, but not a NIF, or a connection or file that is open.',
          `Check this list. ${option('explore-without')} removes a function.`,
        ]
      : []),
    ...(leftOut.length > 0 ? [`It leaves out, unless ${option('explore-with')} names them:`] : []),
    ...leftOut.map(({ name, reason }) => `  ${oneLine(`${name}: ${reason}`)}`),
  ].join('\n');
}

/** Throws a `Failure` unless the user agrees. Without a terminal, the flag is the consent. */
export async function askToExplore(
  { functions }: FunctionSurvey,
  root: string,
  host: Host,
  signal: AbortSignal | undefined,
): Promise<void> {
  if (!host.stdin.isTTY || !host.stderr.isTTY) return;
  const file = path.join(userCacheFolder(host.env), 'explored', createHash('sha256').update(root).digest('hex').slice(0, 16));
  const stored = disk.read(file);
  const allowed = stored.kind === 'text' ? stored.text.split('\n') : [];
  const added = functions.filter((name) => !allowed.includes(name));
  if (added.length === 0) return;

  const lines = createInterface({ input: host.stdin, output: host.stderr, ...(signal && { signal }) });
  const news = added.length < functions.length ? `New since you last agreed: ${oneLine(added.join(', '))}. ` : '';
  const answer = await new Promise<string>((resolve) => {
    lines.on('SIGINT', () => lines.close()).on('close', () => resolve(''));
    lines.question(`${news}Call them? [y/N] `, resolve);
  }).finally(() => lines.close());
  if (!/^y(?:es)?$/i.test(answer.trim())) throw new Failure('nothing was called. `--explore-without FUNCTION` leaves one out.');
  mkdirSync(path.dirname(file), { recursive: true, mode: 0o700 });
  appendFileSync(file, `${added.join('\n')}\n`);
}
