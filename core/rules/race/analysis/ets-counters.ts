/** What kind of number an ETS update changes. */

import { isSumOf, type LostUpdate } from '../../../analysis/stores/lost-updates';
import { definitionOf, dependenciesOf, dependsOn } from '../../../analysis/values/data-flow';
import { ancestorsOf, type FileFacts } from '../../../elixir/facts';
import { descendants, type Expr } from '../../../elixir/ir';

/** A token bucket or an average: what was read is scaled, as in `(now - last) * rate`. */
export const isRate = (file: FileFacts, { read, write }: LostUpdate): boolean =>
  [...dependenciesOf(file, write.value)].some((e) => isScaling(e) && dependsOn(file, e, read.call));

const isScaling = (e: Expr): boolean => (e.kind === 'binary' ? /^[*/]$/.test(e.operator) : e.kind === 'call' && e.name === 'div');

/** A counter or balance that `:ets.update_counter` can keep, or that is checked before it is written. */
export function isCounter(file: FileFacts, update: LostUpdate): boolean {
  const { read, write } = update;
  return isSumOf(file, write.value, read.call) && !isRate(file, update) && (onlyAdds(file, update) || isChecked(file, update));
}

/** Each column is a sum, or is written back as it was. */
function onlyAdds(file: FileFacts, { read, write }: LostUpdate): boolean {
  const row = write.call.args[1] && definitionOf(file, write.call.args[1]);
  if (write.call.name !== 'insert' || row?.kind !== 'tuple') return true;
  return row.items.slice(1).every((column) => dependsOn(file, column, read.call) && definitionOf(file, column).kind !== 'map');
}

function isChecked(file: FileFacts, { read, write }: LostUpdate): boolean {
  const outermost = [...ancestorsOf(file, write.call)].filter(({ kind }) => /^(?:if|case|cond|with)$/.test(kind)).at(-1);
  const compares = (e: Expr) => e.kind === 'binary' && /^[<>]=?$/.test(e.operator) && e.id < write.call.id && dependsOn(file, e, read.call);
  return outermost !== undefined && [...descendants(outermost)].some(compares);
}
