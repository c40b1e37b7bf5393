/** Payments with `stripity_stripe`. */
import type { Behaviours, LibraryFunctionTable } from './library';

export const functions: LibraryFunctionTable = [
  ['Stripe.Charge', 'asks another system', 'create update delete cancel capture'],
  ['Stripe.Checkout.Session', 'asks another system', 'create update delete cancel capture'],
  ['Stripe.Customer', 'asks another system', 'create update delete cancel capture'],
  ['Stripe.PaymentIntent', 'asks another system', 'create update delete cancel capture'],
  ['Stripe.Refund', 'asks another system', 'create update delete cancel capture'],
  ['Stripe.Subscription', 'asks another system', 'create update delete cancel capture'],
  ['Stripe.Transfer', 'asks another system', 'create update delete cancel capture'],
];

export const behaviours: Behaviours = { 'Stripe.WebhookHandler': { callbacks: 'handle_event/1', per: 'request' } };
