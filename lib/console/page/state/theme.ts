import { effect, signal } from '@preact/signals';
import { storedSetting } from './setting.js';

export type Theme = 'system' | 'light' | 'dark';

const NEXT: Readonly<Record<Theme, Theme>> = { system: 'dark', dark: 'light', light: 'system' };
const themeSetting = storedSetting('holdfast-theme');

const stored = (): Theme => {
  const chosen = themeSetting.read();
  return chosen === 'light' || chosen === 'dark' ? chosen : 'system';
};

export const selectedTheme = signal<Theme>(stored());

/** Cycles through dark, light and the system's theme. */
export const switchTheme = (): void => {
  selectedTheme.value = NEXT[selectedTheme.value];
  themeSetting.keep(selectedTheme.value);
};

/** Keeps the root's `data-theme` in sync with the chosen theme. */
export const applyTheme = (): void => {
  effect(() => {
    if (selectedTheme.value === 'system') delete document.documentElement.dataset.theme;
    else document.documentElement.dataset.theme = selectedTheme.value;
  });
};
