import { callsTo, type FileFacts } from '../../elixir/facts';
import { isAtom } from '../../elixir/ir';
import { replace } from '../../lint/edits/basic';
import { suggestionOf } from '../../lint/edits/lists';
import { removeSetting } from '../../lint/edits/manifests';
import type { Finding, Rule } from '../../lint/rule';
import { configIn } from '../../project/config';
import { isInProduction, runsInProduction } from '../../project/environment';
import { isForTrial } from '../../project/manifests';
import type { Range } from '../../text/positions';

const parameter = 'prevent_overlapping_partitions';
const writes = ['Application.put_env', ':application.set_env'];

export default {
  id: 'overlapping-partitions-disabled',
  summary: '`prevent_overlapping_partitions` is disabled, so `:global` and Mnesia can stay inconsistent after the network heals.',
  category: 'partition-tolerance',
  severity: 'info',
  onlyInCluster: true,
  hasSuggestions: true,
  triggers: { words: [parameter], manifestWords: [parameter] },

  *check(file) {
    for (const range of placesIn(file)) yield disabled(range, file.text);
  },

  *checkProject(project) {
    for (const { name, value, path, range } of project.release) {
      if (isForTrial(path)) continue;
      if (name === `-kernel ${parameter}` && value === 'false') yield { path, ...disabled(range, project.textOf(path) ?? '') };
      if (name === `-${parameter}`) {
        const message = `Ignored VM flag: it has no effect unless written as \`-kernel ${parameter} ${value}\`. Remove it to keep the default.`;
        const text = project.textOf(path) ?? '';
        const edit = value === 'true' ? replace({ start: range.start, end: range.start + 1 }, '-kernel ') : removeSetting(text, range);
        const suggestions = () => suggestionOf(value === 'true' ? 'Pass it to -kernel' : 'Remove the flag', [edit]);
        yield { path, range, message, severity: 'warning', suggestions };
      }
    }
  },
} satisfies Rule;

function disabled(range: Range, text: string): Finding {
  const value = /\bfalse(?=["']?$)/.exec(text.slice(range.start, range.end));
  const edit = value ? replace({ start: range.start + value.index, end: range.start + value.index + value[0].length }, 'true') : undefined;
  return {
    range,
    message:
      'Overlapping partitions are allowed: after a link fails, `:global` names and locks can stay inconsistent. Set `prevent_overlapping_partitions` to `true`.',
    suggestions: () => suggestionOf({ title: 'Prevent overlapping partitions', caveat: 'Change it on every node.' }, [edit]),
  };
}

function* placesIn(file: FileFacts): Iterable<Range> {
  for (const { app, keys, environment, value, range } of configIn(file)) {
    const isOff = app === 'kernel' && keys.length === 1 && keys[0] === parameter && isAtom(value, 'false');
    if (isOff && isInProduction({ environment })) yield range;
  }
  for (const call of callsTo(file, writes)) {
    const [app, key, value] = call.args;
    const isOff = isAtom(key, parameter) && isAtom(value, 'false');

    if (key && value && isAtom(app, 'kernel') && isOff && runsInProduction(file, call))
      yield { start: key.range.start, end: value.range.end };
  }
}
