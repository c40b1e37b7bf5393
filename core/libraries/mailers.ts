/** Mail delivery. Entries for `Swoosh.Mailer` apply to every mailer of the project, including Bamboo mailers. */

import type { LibraryFunctionTable } from './library';

export const functions: LibraryFunctionTable = [['Swoosh.Mailer', 'sends mail', 'deliver deliver_now deliver_later deliver_many']];

export const usualNames = { 'Swoosh.Mailer': /\bMailer$/ };
