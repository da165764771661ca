import { signal } from '@preact/signals';
import { storedSetting } from './setting.js';

const timeZoneSetting = storedSetting('holdfast-time');

/** Whether times are shown in UTC, as the CLI shows them, instead of the reader's zone. */
export const showsUtc = signal(timeZoneSetting.read() === 'utc');

export const toggleUtcDisplay = (): void => {
  showsUtc.value = !showsUtc.value;
  timeZoneSetting.keep(showsUtc.value ? 'utc' : 'local');
};
