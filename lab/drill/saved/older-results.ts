/** Histories of older releases have a result only as printed text. Recovers as much of its class as the oracles ask for. */
import { type DrillEvent, type Look, noReplyAnswer } from '../../history/drill';
import type { ResultClass } from '../../history/result';

/** `answer` is that of an unacknowledged write, an unmet `eventually` or a failed call. */
export function classOfPrinted(answer: string): ResultClass {
  if (answer.startsWith('(')) return { kind: 'raised' };
  if (/^(?:no answer|it did not return)/.test(answer)) return { kind: 'unanswered' };
  if (/:(?:badrpc|nodedown|noconnection|noproc|node_not_running)\b/.test(answer)) return { kind: 'error', cause: 'undelivered' };
  return { kind: answer === 'false' ? 'no' : answer === 'nil' ? 'nothing' : 'error' };
}

/** Adds the classes that an event lacks. */
export function withResultClasses(event: DrillEvent): DrillEvent {
  switch (event.type) {
    case 'write':
      return event.answer === noReplyAnswer ? event : classified(event, event.answer);
    case 'calls':
      return { ...event, outcomes: event.outcomes.map((outcome) => classified(outcome, outcome.error)) };
    case 'look':
      return { ...event, changed: Object.fromEntries(Object.entries(event.changed).map(([node, look]) => [node, classifiedLook(look)])) };
    default:
      return event;
  }
}

const classifiedLook = (look: Look): Look =>
  look.unmet ? { ...look, unmet: look.unmet.map((goal) => classified(goal, goal.answer)) } : look;

function classified<Result extends { readonly class?: ResultClass }>(result: Result, printed: string | undefined): Result {
  return result.class || printed === undefined ? result : { ...result, class: classOfPrinted(printed) };
}
