import { callsTo, type FileFacts } from '../../elixir/facts';
import { isAtom } from '../../elixir/ir';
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
  triggers: { words: [parameter], manifestWords: [parameter] },

  *check(file) {
    for (const range of placesIn(file)) yield disabled(range);
  },

  *checkProject(project) {
    for (const { name, value, path, range } of project.release) {
      if (isForTrial(path)) continue;
      if (name === `-kernel ${parameter}` && value === 'false') yield { path, ...disabled(range) };
      if (name === `-${parameter}`) {
        const message = `Ignored VM flag: it has no effect unless written as \`-kernel ${parameter} ${value}\`. Remove it to keep the default.`;
        yield { path, range, message, severity: 'warning' };
      }
    }
  },
} satisfies Rule;

function disabled(range: Range): Finding {
  return {
    range,
    message:
      'Overlapping partitions are allowed: after a link fails, `:global` names and locks can stay inconsistent. Set `prevent_overlapping_partitions` to `true`.',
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
