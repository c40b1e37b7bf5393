/** Why an edit is not proven. */
import { mask } from '../../../core/text/mask';
import { shortened } from '../../../core/text/words';
import { LabError } from '../../error';

export class Rejection extends LabError {}

/** An error of the lab or of Elixir as one line. */
export const brief = (message: string): string => shortened(mask(message).replace(/\s+/g, ' ').trim(), 400);
