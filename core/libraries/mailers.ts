/** Mail delivery. Entries for `Swoosh.Mailer` apply to every mailer of the project, including Bamboo mailers. */

import type { Functions } from './library';

export const functions: Functions = [['Swoosh.Mailer', 'sends mail', 'deliver deliver_now deliver_later deliver_many']];

export const usualNames = { 'Swoosh.Mailer': /\bMailer$/ };
