import { callsTo, type FileFacts } from '../../elixir/facts';
import { isAtom } from '../../elixir/ir';
import type { Finding, Rule } from '../../lint/rule';
import { configIn } from '../../project/config';
import { isInProduction, runsInProduction } from '../../project/environment';
import { isDevOrSamplePath } from '../../project/manifests';
import type { Range } from '../../text/positions';

const kernelParameter = 'prevent_overlapping_partitions';
const envSetters = ['Application.put_env', ':application.set_env'];

export default {
  id: 'overlapping-partitions-disabled',
  summary: '`prevent_overlapping_partitions` is disabled, so `:global` and Mnesia can stay inconsistent after the network heals.',
  category: 'partition-tolerance',
  severity: 'info',
  onlyInCluster: true,
  whyNoEdit: 'The setting must change on all nodes at once, and brings back the disconnects that it was turned off to avoid.',
  triggers: { words: [kernelParameter], manifestWords: [kernelParameter] },

  *check(file) {
    for (const range of disablingRangesIn(file)) yield disabledFinding(range);
  },

  *checkProject(project) {
    for (const { name, value, path, range } of project.release) {
      if (isDevOrSamplePath(path)) continue;
      if (name === `-kernel ${kernelParameter}` && value === 'false') yield { path, ...disabledFinding(range) };
      if (name === `-${kernelParameter}`) {
        const message = `Ignored VM flag: it has no effect unless written as \`-kernel ${kernelParameter} ${value}\`. Remove it to keep the default.`;
        yield { path, range, message, severity: 'warning' };
      }
    }
  },
} satisfies Rule;

function disabledFinding(range: Range): Finding {
  return {
    range,
    message:
      'Overlapping partitions are allowed: after a link fails, `:global` names and locks can stay inconsistent. Set `prevent_overlapping_partitions` to `true`.',
  };
}

function* disablingRangesIn(file: FileFacts): Iterable<Range> {
  for (const { app, keys, environment, value, range } of configIn(file)) {
    const isOff = app === 'kernel' && keys.length === 1 && keys[0] === kernelParameter && isAtom(value, 'false');
    if (isOff && isInProduction({ environment })) yield range;
  }
  for (const call of callsTo(file, envSetters)) {
    const [app, key, value] = call.args;
    const isOff = isAtom(key, kernelParameter) && isAtom(value, 'false');

    if (key && value && isAtom(app, 'kernel') && isOff && runsInProduction(file, call))
      yield { start: key.range.start, end: value.range.end };
  }
}
