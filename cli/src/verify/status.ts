import type { Check } from '../../../lab/verify/result';

/** A check's status as reports give it. A race that reproduced a failure is no pass, even if that is only an `info`. */
export const shownStatusOf = ({ status, info }: Check): Check['status'] | 'info' => (info === undefined ? status : 'info');
