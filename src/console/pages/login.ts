// Who asks? Seen instead of a page while the server wants to know. The password is sent once, and
// the token that comes for it is lost with the tab.

import { type Element, element } from './element.js';
import { explain, type Gateway } from '../data/gateway.js';

export class Login {
  private readonly gateway: Gateway;
  private readonly redraw: () => void;
  private readonly onDone: () => void;
  private user: string;
  private password = '';
  private complaint: string;
  private isBusy = false;

  constructor(gateway: Gateway, { redraw, onDone }: { redraw: () => void; onDone: () => void }) {
    const { login } = gateway;
    this.gateway = gateway;
    this.redraw = redraw;
    this.onDone = onDone;
    this.user = login?.user ?? '';
    this.complaint = login === undefined ? '' : 'Your session has expired.';
    gateway.login = undefined;
  }

  private async send(): Promise<void> {
    this.isBusy = true;
    this.redraw();
    try {
      await this.gateway.logIn(this.user, this.password);
      this.onDone();
    } catch (error) {
      this.complaint = explain(error);
    }
    this.isBusy = false;
    this.redraw();
  }

  view(): Element {
    const { user, password, complaint, isBusy } = this;
    const submit = (event: Event): void => {
      event.preventDefault();
      void this.send();
    };
    const field = (
      type: string,
      label: string,
      value: string,
      take: (text: string) => void,
    ): Element =>
      element(
        'label',
        {},
        label,
        element('input', {
          type,
          value,
          autocomplete: type === 'password' ? 'current-password' : 'username',
          oninput: (event: Event) => take((event.currentTarget as HTMLInputElement).value),
        }),
      );
    return element(
      'form',
      {
        class: 'login',
        key: 'login',
        onsubmit: submit,
        whenAdded: (node: HTMLElement) => node.querySelector('input')?.focus(),
      },
      element('h2', {}, 'Authentication required'),
      field('text', 'User', user, (text) => {
        this.user = text;
      }),
      field('password', 'Password', password, (text) => {
        this.password = text;
      }),
      element('p', { class: 'complaint', role: 'alert' }, complaint),
      element('button', { class: 'main', disabled: isBusy }, isBusy ? 'Asking …' : 'Log in'),
    );
  }
}
