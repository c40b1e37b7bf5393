/** Finds the columns that an Ecto update sets. This reads other files, so it is used only for building edits. */

import { bodiesCalledBy, type Frame } from '../../../analysis/calls/callees';
import { isRepoCall } from '../../../analysis/stores/store-calls';
import type { Code } from '../../../analysis/summaries/project-code';
import { parameterBehind } from '../../../analysis/values/bindings';
import { inputsOf, resultsOf } from '../../../analysis/values/data-flow';
import type { FileFacts } from '../../../elixir/facts';
import { type Call, callsBelow, type Expr, stringValue } from '../../../elixir/ir';
import { countSteps } from '../../../elixir/step-budget';
import { isMulti } from '../../../libraries/ecto';
import { isOneOf } from '../../../text/one-of';

type Columns = readonly (string | undefined)[];

const maxSteps = 300;

const nameOf = (key: Expr | undefined): string | undefined => (key?.kind === 'atom' ? key.value : stringValue(key));

const isUpdate = (call: Call): boolean => (isRepoCall(call) || isMulti(call)) && call.name.includes('update');

/** The columns that `update` sets. An undefined entry stands for columns that the code does not name. */
export function columnsSetBy(code: Code, file: FileFacts, update: Call): Columns {
  let steps = 0;

  /** `e` is a map or a keyword list of changes if `isChanges`, and otherwise a row, its changeset or its update. */
  function columnsIn(e: Expr | undefined, frame: Frame, isChanges: boolean): Columns {
    countSteps();
    if (!e || ++steps > maxSteps) return [undefined];
    if (e.kind === 'pair') return [nameOf(e.key)];
    if (e.kind === 'call') return columnsOfCall(e, frame, isChanges);
    const parameter = parameterBehind(frame.file, e);
    if (parameter && frame.caller) return columnsIn(frame.caller.call.args[parameter.index], frame.caller.frame, isChanges);
    const inputs = isOneOf(e.kind, 'field', 'access') ? [] : inputsOf(frame.file, e);
    if (isChanges && inputs.length === 0 && !isOneOf(e.kind, 'map', 'list')) return [undefined];
    return inputs.flatMap((input) => columnsIn(input, frame, isChanges));
  }

  function columnsOfCall(call: Call, frame: Frame, isChanges: boolean): Columns {
    const { name, args } = call;
    const [first, second, third] = args;
    if (isUpdate(call)) return columnsIn(isMulti(call) ? third : first, frame, false);
    const bodies = bodiesCalledBy(code, frame.file, call);
    if (bodies.length > 0)
      return bodies.flatMap(([body, home]) => {
        const updates = callsBelow(body).filter(isUpdate);
        const inner = { file: home, caller: { call, frame } };
        return (updates.length > 0 ? updates : resultsOf(body)).flatMap((e) => columnsIn(e, inner, isChanges));
      });
    const earlier = () => columnsIn(first, frame, isChanges);
    if (/^(?:put|(?:put|force|update)_change|(?:put|cast)_(?:assoc|embed)|optimistic_lock)$/.test(name))
      return [...earlier(), nameOf(second)];
    if (/^(?:change|cast|merge)$/.test(name)) return [...earlier(), ...(second ? columnsIn(second, frame, true) : [])];
    if (/^(?:validate_\w+|\w+_constraint|add_error)$/.test(name)) return earlier();
    // Anything else loads the row, unless it is given a changeset.
    return isChanges || (first && !isRepoCall(call) && earlier().length > 0) ? [undefined] : [];
  }

  return columnsIn(update, { file }, false);
}
