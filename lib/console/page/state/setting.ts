/** A value that is stored for the next visit, if the browser allows that. */
export const storedSetting = (key: string, storage = (): Storage => localStorage) => ({
  read: (): string | null => {
    try {
      return storage().getItem(key);
    } catch {
      return null;
    }
  },
  keep: (value: string): void => {
    try {
      storage().setItem(key, value);
    } catch {
      // The browser has disabled storage.
    }
  },
});
