/** Every event of a run passes here before the editor shows any of it, so that no message advises a flag. */
import { inEditor, withEditorWording } from '../../webview/wording';
import type { Invocation, LabEvent, Report, ScenarioResult } from './cli';
import { tools } from './tools';

export function inEditorWords<Result extends ScenarioResult, Whole extends Report>(
  event: LabEvent<Result, Whole>,
  { tool, args }: Pick<Invocation, 'tool' | 'args'>,
): LabEvent<Result, Whole> {
  const run = tool === 'race' && args.includes(tools.race.unwritten.argument) ? 'tests' : tool;
  if (event.type === 'message') return { ...event, text: inEditor(event.text, run) };
  if (event.type !== 'error') return withEditorWording(event, run);
  // A flag that the user wrote in the setting `arguments` is wrong. The flags of other settings have their value after a `=`.
  const wrong = /^(?:unknown \w+ )?`(--[\w-]+)/.exec(event.message)?.[1];
  return wrong !== undefined && args.includes(wrong) ? event : { ...event, message: inEditor(event.message, run) };
}
