/** Replaces command-line flags in a CLI event's messages with their equivalents in the editor. */
import { rewordForEditor, withEditorWording } from '../../webview/wording';
import type { Invocation, LabEvent, Report, ScenarioResult } from './cli';
import { tools } from './tools';

export function rewordEventForEditor<Result extends ScenarioResult, Whole extends Report>(
  event: LabEvent<Result, Whole>,
  { tool, args }: Pick<Invocation, 'tool' | 'args'>,
): LabEvent<Result, Whole> {
  const run = tool === 'race' && args.includes(tools.race.unwritten.argument) ? 'tests' : tool;
  if (event.type === 'message') return { ...event, text: rewordForEditor(event.text, run) };
  if (event.type !== 'error') return withEditorWording(event, run);
  // Leave an error unchanged if it is about a flag that the user typed in the `arguments` setting. Flags with values from other settings
  // have the form `--flag=value`, and do not match.
  const wrong = /^(?:unknown \w+ )?`(--[\w-]+)/.exec(event.message)?.[1];
  return wrong !== undefined && args.includes(wrong) ? event : { ...event, message: rewordForEditor(event.message, run) };
}
