/** Tells the code of one operation from the plumbing that many share: endpoint, router, plugs and log writers. */
import type { Frame, Step } from '../history/race';
import type { Call } from './scenario';

const moduleOf = ({ function: name }: Frame): string => name.slice(0, name.lastIndexOf('.'));

/** The `call/2` that Plug and Phoenix generate, and the wrappers that libraries put around it. */
const isDispatch = ({ function: name, line }: Frame): boolean =>
  /(?:Endpoint|Router|Controller)\.call\/2$|\."call \(overridable \d+\)"\/2$/.test(name) || (line === 1 && /\/\d+$/.test(name));

/** Whether the frame is in the controller that handles `call`. A request from a race file does not name its controller. */
function isInController(frame: Frame, call: Call | undefined): boolean {
  if (!call || isDispatch(frame)) return false;
  if (call.kind === 'recorded') return call.parameters !== undefined && moduleOf(frame) === call.module;
  return call.text.includes('Netsplit.Request.run') && moduleOf(frame).endsWith('Controller');
}

/** The innermost frame in the request's controller. Undefined for a step of a plug, and for a call that is not a request. */
export const actionFrameOf = (stack: readonly Frame[], call: Call | undefined): Frame | undefined =>
  stack.find((frame) => frame.own && isInController(frame, call));

/** The user's frames, without those that only pass a request on to its action. */
export function operationFrames(stack: readonly Frame[], call: Call | undefined): readonly Frame[] {
  const own = stack.filter((frame) => frame.own && !isDispatch(frame));
  const action = own.map((frame) => isInController(frame, call)).lastIndexOf(true);
  return action < 0 ? own : own.slice(0, action + 1);
}

/** Whether the step inserts into a table that none of `steps` reads, updates or deletes from. */
export function onlyAppends(step: Step, steps: readonly Step[]): boolean {
  const inserts = ({ label }: Step) => label.startsWith('INSERT');
  return inserts(step) && steps.every((other) => inserts(other) || !other.tables?.some((table) => step.tables?.includes(table)));
}
