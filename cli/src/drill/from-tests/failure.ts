/** A failure of a test on two nodes as an occurrence, a view and JSON. `verify --from-tests` uses them too. */
import type { FailureView } from '../../../../core/picture/view';
import type { Store, Test } from '../../../../lab/history/steps';
import type { TwoNodeFailure, UnexplainedFailure } from '../../../../lab/two-nodes/result';
import type { PathFormatter } from '../../files/shown-paths';
import { jsonPlace, type Occurrence, shownPlace } from '../../lab/findings';
import { adviceFor, designKindFor } from './advice';

export function occurrenceOf<Failure extends TwoNodeFailure>(failure: Failure): Occurrence<Failure, undefined> {
  const own: TwoNodeFailure = failure;
  const test = { message: `The test: ${own.test.name}`, place: own.test };
  if (!own.store) return { failure, source: undefined, related: [test] };
  const { read, store, rule } = own;
  const related = [
    ...(read
      ? [{ message: `The read ${rule === 'drill-state-lost-at-deploy' ? 'after the deploy' : 'on the other node'}`, place: read }]
      : []),
    ...(store.declared ? [{ message: `The declaration of ${store.name}`, place: store.declared }] : []),
    test,
  ];
  return { failure, source: undefined, related, declared: store.declared ?? undefined, designKind: designKindFor(own) };
}

export const stackLines = (stack: readonly string[]): readonly string[] => stack.map((frame) => `at ${frame}`);

export function failureView(failure: TwoNodeFailure, shown: PathFormatter): FailureView {
  const { rule, severity, message, place, store, test, steps } = failure;
  const declared = store?.declared ? shownPlace(store.declared, shown) : undefined;
  return {
    ...{ rule, severity, message, nodes: 2, ...shownPlace(place, shown) },
    differences: failure.store ? failure.details : stackLines(failure.stack),
    steps: steps.map(({ node, text, role, place: at }) => ({
      side: node ?? 'a',
      node,
      label: text,
      role,
      isRestart: !node,
      ...jsonPlace(at, shown),
    })),
    remedy: adviceFor(failure),
    test: { name: test.name, ...shownPlace(test, shown) },
    ...(store && { store: { name: store.name, declared, hasEdit: false } }),
  };
}

export const jsonTest = <Own extends Test>(test: Own, shown: PathFormatter): Own => ({ ...test, ...jsonPlace(test, shown) });

export const jsonStore = ({ declared, configured, ...store }: Store, shown: PathFormatter): object => ({
  ...store,
  ...(configured && { configured: jsonPlace(configured, shown) }),
  ...(declared && { declared: jsonPlace(declared, shown) }),
});

export const jsonUnexplained = (
  { place, test, steps, ...own }: Pick<UnexplainedFailure, 'place' | 'test' | 'steps'>,
  shown: PathFormatter,
): object => ({
  ...own,
  ...jsonPlace(place, shown),
  test: jsonTest(test, shown),
  steps: steps.map(({ place: at, ...step }) => ({ ...step, ...jsonPlace(at, shown) })),
});

export function jsonFailure(failure: TwoNodeFailure, shown: PathFormatter): object {
  const remedy = adviceFor(failure);
  if (!failure.store) return { ...jsonUnexplained(failure, shown), remedy };
  const { read, store, fix: _, ...own } = failure;
  return { ...jsonUnexplained(own, shown), ...(read && { read: jsonPlace(read, shown) }), store: jsonStore(store, shown), remedy };
}
