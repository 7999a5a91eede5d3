// Tokens: what a client shows instead of its password. Each member issues the token of a login when
// it applies its entry. Whatever their kind, no token is ever logged.

import type { EtcdError } from '../base/errors.js';
import type { Index } from '../base/units.js';
import type { Identity } from './identity.js';
import type { IdTokens } from './id-tokens.js';

/** A login that was applied. */
export interface Login {
  readonly username: string;
  /** What the member that checked the password has put into the log. */
  readonly prefix: string;
  /** The last entry before that of the login. */
  readonly index: Index;
  readonly authRevision: number;
  /** Whether somebody here waits for the token. */
  readonly isAsked: boolean;
}

export interface Tokens {
  /** Tokens of an OIDC provider, which are accepted in addition. */
  idTokens?: IdTokens;
  /** For the log; '' where it is of no use. */
  newPrefix(): string;
  issue(login: Login): string | EtcdError;
  /** Whose token it is; undefined: nobody's, or no more. `authRevision`: of now. */
  identify(token: string, authRevision: number): Identity | undefined;
  /** What must be applied before that can be said. */
  indexOf(token: string): Index;
  /** The user is gone, or has another password. */
  forgetUser(username: string): void;
  clear(): void;
  stop(): void;
}
