/** Which steps of a failing run are to blame, and where they are in the user's code. */
import type { Frame, Step, Store } from '../history/race';
import type { Change } from '../oracles/race/changes';
import { involvesTable } from '../oracles/race/durable';
import { isAshAction } from './own-code';
import { actionFrameOf, operationFrames } from './plumbing';
import type { Call } from './scenario';

const nodeLocalStores: readonly Store[] = ['ets', 'dets', 'atomics', 'persistent_term', 'environment', 'cache'];

export const isNodeLocal = ({ store }: Step): boolean => nodeLocalStores.includes(store);
const endsTransaction = ({ label }: Step): boolean => /^(?:COMMIT|ROLLBACK)$/.test(label);
const isWrite = ({ effect }: Step): boolean => effect === 'write';
const mayWrite = (step: Step): boolean => step.effect === 'message' && !endsTransaction(step);

/**
 * Orders the steps so that the write most likely to act on stale data is first. With `byRows`, SQL writes rank above steps such as a later
 * broadcast or restart.
 */
export function rankStepsByBlame(steps: readonly Step[], byRows: boolean): readonly Step[] {
  const statements = byRows ? steps.filter(({ store }) => store === 'sql') : [];
  return [...staleWritesFirst(statements).filter(isWrite), ...staleWritesFirst(steps)];
}

/** Ranks first the writes that the interrupted call makes after it resumes, then its last write before the interruption. */
function staleWritesFirst(steps: readonly Step[]): readonly Step[] {
  const interruption = steps.findIndex(({ side }) => side !== steps[0]?.side);
  const [before, after] = interruption < 0 ? [[], steps] : [steps.slice(0, interruption).reverse(), steps.slice(interruption)];
  const resumed = after.filter(({ side }) => side === steps[0]?.side);
  const all = [...resumed, ...before, ...after];
  return [...resumed.filter(isWrite), ...resumed.filter(mayWrite), ...all.filter(isWrite), ...all.filter(mayWrite), ...all];
}

export function localWritesFirst(steps: readonly Step[]): readonly Step[] {
  const latest = [...steps].reverse();
  const writes = latest.filter(isWrite);
  return [...writes.filter(isNodeLocal), ...latest.filter(mayWrite), ...writes, ...latest];
}

export interface StaleRead {
  readonly read: Step;
  /**
   * The same call's write that may act on the stale value, usually its next write. Failing that, a message that may cause a write.
   * Undefined if there is neither.
   */
  readonly write: Step | undefined;
  /** `write`, or else the call's last step: the stale value may have made the call skip its write. */
  readonly sequel: Step;
}

/**
 * Finds the read whose result went stale. In order of preference:
 * - If an update to the table `lostIn` was lost, the read that the last write to that table was based on.
 * - A read just before a context switch. The search already tried switching earlier without this failure, which implicates the read.
 * - A read of something that the other call then writes or commits.
 */
export function staleReadOf(steps: readonly Step[], lostIn?: string): StaleRead | undefined {
  const later = (step: Step) => steps.slice(steps.indexOf(step) + 1);
  const ownLater = (step: Step) => later(step).filter(({ side }) => side === step.side);
  const writeAfter = (step: Step) => ownLater(step).find(isWrite) ?? ownLater(step).find(mayWrite);
  const isInTransaction = (step: Step) => ownLater(step).some(endsTransaction);
  // A locking query outside a transaction counts as a plain read: its row lock ends with the statement.
  const isRead = (step: Step) => step.effect === 'read' || (step.effect === 'lock' && !!step.tables?.length && !isInTransaction(step));
  const isOvertaken = (read: Step) =>
    steps.some((other) => {
      if (other.side === read.side || !isWrite(other) || !touchSameState(read, other)) return false;
      const commit = other.store === 'sql' ? ownLater(other).find(endsTransaction) : undefined;
      return later(read).includes(commit ?? other);
    });
  // The trace does not show whether a server message or an Mnesia transaction reads. Assume that it does if a write may follow. Broadcasts
  // read nothing.
  const mayRead = (step: Step) => mayWrite(step) && step.store !== 'pubsub' && step.store !== 'sql' && writeAfter(step) !== undefined;
  // A DELETE followed by an INSERT acts like a read: the call assumes that the rows are still gone.
  const clears = (step: Step) => {
    const next = writeAfter(step);
    return step.label.startsWith('DELETE') && next?.label.startsWith('INSERT') === true && touchSameState(step, next);
  };

  // Whether a transaction reads state that it has already written, and so has locked.
  const readsBack = (read: Step) =>
    isInTransaction(read) &&
    steps.some((step) => {
      const own = ownLater(step);
      return isWrite(step) && own.includes(read) && touchSameState(step, read) && !own.slice(0, own.indexOf(read)).some(endsTransaction);
    });
  const overtaken = [...steps].reverse().filter((step) => isRead(step) && writeAfter(step) !== undefined && isOvertaken(step));

  const interrupted = steps.filter((step, index) => steps[index + 1]?.side !== step.side && ownLater(step).length > 0);

  const isAtLoss = (step: Step) => lostIn !== undefined && involvesTable(step, lostIn);
  const overwrite = steps.filter((step) => isWrite(step) && isAtLoss(step)).at(-1);
  const feeding = overtaken.filter((step) => isAtLoss(step) && !readsBack(step) && overwrite && ownLater(step).includes(overwrite));
  const lost = feeding.find((step) => interrupted.includes(step)) ?? feeding[0];
  if (lost && overwrite) return { read: lost, write: overwrite, sequel: overwrite };

  const read =
    interrupted.find((step) => isRead(step) || mayRead(step) || clears(step)) ?? overtaken.find((step) => !readsBack(step)) ?? overtaken[0];
  return read && { read, write: writeAfter(read), sequel: writeAfter(read) ?? ownLater(read).at(-1) ?? read };
}

/**
 * Pairs a read in a plug with the action's write, rather than with one that a plug makes on the way, such as a key's last use. The plug's
 * write stays if it is the one that went wrong. `differing` are the tables that differ from a serial order.
 */
export function withWriteOfAction(stale: StaleRead, steps: readonly Step[], call: Call, differing: readonly string[]): StaleRead {
  const { read, sequel } = stale;
  const isAtFault = differing.length > 0 ? differing.some((table) => involvesTable(sequel, table)) : touchSameState(read, sequel);
  if (isAtFault || actionFrameOf([...read.stack, ...sequel.stack], call)) return stale;
  const write = steps
    .slice(steps.indexOf(read))
    .find((step) => step.side === read.side && isWrite(step) && actionFrameOf(step.stack, call));
  return write ? { read, write, sequel: write } : stale;
}

export function isTransactionCallSite({ path, line }: Frame, steps: readonly Step[]): boolean {
  return steps.some((step) => endsTransaction(step) && step.stack[0]?.path === path && step.stack[0].line === line);
}

export function touchSameState(x: Step, y: Step): boolean {
  if (x.store !== y.store) return false;
  if (x.tables && y.tables) return x.tables.some((table) => y.tables?.includes(table));
  return x.target === null || y.target === null || x.target === y.target;
}

export interface StaleReadCause {
  readonly frame: Frame;
  /** Set if the read loads an argument that `frame` uses. `field` is the field used, if it is known and has changed. */
  readonly argument?: { readonly field: string | undefined };
  /** Set if a shared plug made the read: its line. `frame` is then the line of the action that writes. */
  readonly plug?: Frame;
}

/** Finds the stack frame to blame for a stale read. `written` are the row changes that the calls made. */
export function causeOf({ read, sequel }: StaleRead, written: readonly Change[], call?: Call): StaleReadCause | undefined {
  const isChanged = (field: string | null) =>
    written.some(
      ({ table, column }) => column === field && read.tables?.some((name) => name.split('.').at(-1) === table.split('.').at(-1)),
    );
  const use =
    read.uses?.find(({ field }) => isChanged(field)) ??
    read.uses?.find(({ field }) => field !== null && read.tables?.includes(field)) ??
    read.uses?.find(({ field }) => field === null);
  // If the function only passes the record to an Ash action, blame the action.
  const action = use?.field === null ? sequel.stack.filter((frame) => isAshAction(frame.function)).at(-1) : undefined;
  const stack = use?.stack ?? read.stack;
  const frame = action ?? decidingFrame(stack, sequel.stack, call);
  const writer = actionFrameOf(stack, call) ? undefined : actionFrameOf(sequel.stack, call);
  if (frame && writer && frame.path !== writer.path) return { frame: writer, plug: frame };
  return frame && { frame, ...(use && { argument: { field: use.field ?? undefined } }) };
}

/**
 * Finds the function that passes the read's result to the write, since a getter alone is not at fault. Prefers the innermost function that
 * is on both stacks at different lines. A tail call to the write removes that function from the write's stack, so the fallback is the
 * outermost frame that only the read has.
 */
function decidingFrame(read: readonly Frame[], write: readonly Frame[], call: Call | undefined): Frame | undefined {
  const own = operationFrames(read, call);
  const linesInWrite = (frame: Frame) => write.filter((other) => other.function === frame.function).map(({ line }) => line);
  const parting = read.find((frame) => frame.own && linesInWrite(frame).length > 0 && !linesInWrite(frame).includes(frame.line));
  const outermost = own.filter((frame) => !linesInWrite(frame).includes(frame.line)).at(-1);
  // In `save(get(id))` the caller has the same line on both stacks, so `outermost` is the getter. Recognise getters by name, and blame
  // their caller.
  const caller = outermost && getterNamePattern.test(outermost.function) ? own[own.lastIndexOf(outermost) + 1] : undefined;
  // An Ash action that both reads and writes is blamed rather than its caller.
  return (
    parting ?? caller ?? outermost ?? own.find((frame) => isAshAction(frame.function)) ?? own.at(-1) ?? read.find((frame) => !frame.own)
  );
}

const getterNamePattern = /\.(?:(?:get|fetch|find|list|load|reload|lookup|read|count|next)(?!\w*_(?:or|and)_)(?:_\w+)?!?|\w+\?)(?:\/\d+)?$/;
