/** Edits that add a reconnect interval to a libcluster topology. */

import { definitionOf } from '../../../analysis/values/data-flow';
import { evaluate } from '../../../analysis/values/evaluation/evaluate';
import { entriesOf } from '../../../analysis/values/evaluation/value';
import type { FileFacts } from '../../../elixir/facts';
import { keywordValue } from '../../../elixir/ir';
import { appendItem, replace } from '../../../lint/edits/basic';
import type { Fix } from '../../../lint/rule';
import type { TopologyExpr } from '../../../project/topologies';
import type { TextEdit } from '../../../text/positions';

const reconnectOptionCode = 'timeout: 30_000';

export const reconnectTitle = 'Reconnect every 30 seconds';

export function addInterval(file: FileFacts, { config, options }: TopologyExpr): Fix | undefined {
  const list = config ? config.value : options;
  if (list.kind !== 'list' || entriesOf(evaluate(file, list))?.some(({ name }) => name === 'timeout')) return undefined;
  const edit = appendItem(file, list, config ? reconnectOptionCode : `config: [${reconnectOptionCode}]`);
  return edit && { title: reconnectTitle, edits: [edit] };
}

export function finiteTimeoutEdit(file: FileFacts, { config }: TopologyExpr): TextEdit | undefined {
  const timeout = config && keywordValue(definitionOf(file, config.value), 'timeout');
  return timeout && replace(timeout.range, '30_000');
}
