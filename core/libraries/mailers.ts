/** `Swoosh.Mailer` stands for each mailer of the project, also one of Bamboo. */

import type { Functions } from './library';

export const functions: Functions = [['Swoosh.Mailer', 'sends mail', 'deliver deliver_now deliver_later deliver_many']];

export const usualNames = { 'Swoosh.Mailer': /\bMailer$/ };
