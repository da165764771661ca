"""Spares moto work whose result is known. No answer changes."""

import functools, gc
import moto.backends, moto.core.responses
from moto.core.serialize import AttributePicker

TYPES = {"S", "N", "B", "SS", "NS", "BS", "M", "L", "NULL", "BOOL"}


def install():
    # moto lists its own folder and inspects a class at each request.
    modules = list(moto.backends.list_of_moto_modules())
    moto.backends.list_of_moto_modules = lambda: modules
    moto.core.responses.method_names_from_class = functools.cache(moto.core.responses.method_names_from_class)
    pick = AttributePicker.__call__

    def picked(self, context):
        """A value of DynamoDB has one of ten types; moto looks for the other nine under many names."""
        value = context.obj
        is_other = context.key in TYPES and type(value) is dict and context.key not in value and value.keys() <= TYPES
        return None if is_other else pick(self, context)

    AttributePicker.__call__ = picked
    gc.set_threshold(50_000)
