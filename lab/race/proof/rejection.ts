/** Thrown to reject a candidate edit. The message gives the reason. */
import { mask } from '../../../core/text/mask';
import { truncateLine } from '../../../core/text/words';
import { LabError } from '../../error';

export class Rejection extends LabError {}

/** Shortens an error message to one line, with secrets masked. */
export const oneLineError = (message: string): string => truncateLine(mask(message).replace(/\s+/g, ' ').trim(), 400);
