import fc from 'fast-check';

// A property without its own seed gets this one, so that a commit always has the same result. `.ci/slow` tries new seeds.
fc.configureGlobal({ seed: Number(process.env.PROPERTY_SEED ?? 1) });
