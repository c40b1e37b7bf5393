import { definitionOf } from '../../analysis/values/data-flow';
import type { FileFacts } from '../../elixir/facts';
import { type Expr, keywordPair, type List } from '../../elixir/ir';
import { appendItem, makesLineTooLong, replace } from '../../lint/edits/basic';
import { spliceArguments, suggestFix } from '../../lint/edits/code';
import type { Context, Finding, Rule } from '../../lint/rule';
import { isDependencyOlderThan } from '../../project/project';
import { startsIn } from '../../project/sites';
import type { Range } from '../../text/positions';

export default {
  id: 'crdt-sync-size-limited',
  summary: 'DeltaCrdt replicas lose entries when more than `max_sync_size` keys differ.',
  category: 'consistency',
  severity: 'warning',
  fixable: 'unsafe',
  hasSuggestions: true,
  whyNoEdit: 'The edit adds the option only to a plain call or a list of options that is written out.',
  triggers: { words: ['DeltaCrdt'] },

  *check(file, context) {
    if (isDependencyOlderThan(context.project, 'delta_crdt', '0.5.0') || !setsNeighbours(file, context)) return;
    for (const { module, whole, at, options } of startsIn(file)) {
      const finding = module === 'DeltaCrdt' && syncSizeFinding(file, whole, at, options);
      if (finding) yield finding;
    }
  },
} satisfies Rule;

const unlimitedSyncOption = 'max_sync_size: :infinite';
const unlimitedSyncTitle = `Set ${unlimitedSyncOption}`;

function syncSizeFinding(file: FileFacts, start: Expr, range: Range, given: Expr): Finding | undefined {
  const message =
    'DeltaCrdt data loss: when replicas differ in more than `max_sync_size` keys (default 200), both delete the excess keys. Set `max_sync_size: :infinite`.';
  const options = definitionOf(file, given);
  // The only argument is the CRDT module, with no options.
  if (options.kind === 'alias') {
    const edit = start.kind === 'call' && spliceArguments(file, start, 1, 0, [unlimitedSyncOption]);
    return { range, message, suggestions: () => (edit ? suggestFix(unlimitedSyncTitle, edit) : []) };
  }
  if (!isKeywordLiteral(options)) return undefined;
  const size = keywordPair(options, 'max_sync_size')?.value;
  if (size && size.kind !== 'integer') return undefined;
  const edit = size
    ? replace(size.range, ':infinite')
    : (appendItem(file, options, unlimitedSyncOption) ?? replace(options.range, `[${unlimitedSyncOption}]`));
  // Use a suggestion instead of a fix if the edit appends to options defined elsewhere, which may be shared, or if the line would need
  // wrapping.
  const isFix = (size || options === given) && !makesLineTooLong(file.text, [edit]);
  return {
    range,
    message,
    ...(isFix ? { fix: { title: unlimitedSyncTitle, edits: [edit] } } : { suggestions: () => suggestFix(unlimitedSyncTitle, edit) }),
  };
}

function isKeywordLiteral(options: Expr): options is List {
  return options.kind === 'list' && !options.tail && options.items.every((item) => item.kind === 'pair');
}

function setsNeighbours(file: FileFacts, { project }: Context): boolean {
  const name = 'DeltaCrdt.set_neighbours';
  return file.calls.has(name) || (project?.code.callsTo(name) ?? []).length > 0;
}
